import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A service with Redisson's default pools, with fixed leases and with the watchdog. See protocol.ts. */
public class Service {
  record Task(String resource, String key, int workMs, String label) {}

  static final ObjectMapper JSON = new ObjectMapper();
  static final AtomicInteger active = new AtomicInteger();
  static final Redisson redisson = connect();
  static final Map<String, Task> holders = new ConcurrentHashMap<>();
  static JsonNode locks;
  static volatile boolean idle;

  public static void main(String[] args) {
    locks = JSON.readTree(System.getenv("LOCKS"));
    Renewals.listen(redisson, key -> {
      if (holders.get(key) instanceof Task task) report(task, "renew", "ok", System.currentTimeMillis());
    });
    Runtime.getRuntime().addShutdownHook(new Thread(Service::drain));
    System.out.println("ready");
    new Thread(Service::serveRequests).start();
    locks.propertyNames().forEach(resource -> {
      if (setting(resource, "use").equals("busy")) new Thread(() -> work(resource)).start();
    });
    Scanner input = new Scanner(System.in);
    while (input.hasNextLine()) handle(JSON.readTree(input.nextLine()));
    Runtime.getRuntime().halt(0);
  }

  static Redisson connect() {
    Config config = new Config().setNettyThreads(2).setThreads(2).setCodec(StringCodec.INSTANCE);
    var servers = config.useSentinelServers().setMasterName("fleet").setReadMode(ReadMode.MASTER);
    for (String address : System.getenv("SENTINELS").split(",")) {
      servers.addSentinelAddress("redis://" + address);
    }
    return (Redisson) Redisson.create(config);
  }

  static void handle(JsonNode command) {
    String action = command.get("action").asString();
    if (!action.equals("hold")) {
      idle = action.equals("idle");
      return;
    }
    Task task = new Task(command.get("resource").asString(), command.get("key").asString(),
        command.get("workMs").asInt(), command.get("label").asString());
    new Thread(() -> {
      while (!hold(task)) sleep(100);
    }).start();
  }

  static void work(String resource) {
    while (true) {
      sleep(between(2000, 8000));
      String key = setting(resource, "prefix") + between(1, 9);
      if (!idle) hold(new Task(resource, key, between(100, 1500), ""));
    }
  }

  /** Does the task, and returns whether it got the lock. */
  static boolean hold(Task task) {
    active.incrementAndGet();
    try {
      RLock lock = redisson.getLock(task.key());
      long fromMs = System.currentTimeMillis();
      String result = acquire(lock, task.resource());
      report(task, "acquire", result, fromMs);
      if (!result.equals("ok")) return false;
      holders.put(task.key(), task);
      if (between(0, 2) == 0) readCache();
      sleep(task.workMs());
      holders.remove(task.key(), task);
      fromMs = System.currentTimeMillis();
      report(task, "release", release(lock), fromMs);
      return true;
    } finally {
      active.decrementAndGet();
    }
  }

  static String acquire(RLock lock, String resource) {
    boolean hasWatchdog = setting(resource, "library").equals("redisson-watchdog");
    long leaseMs = hasWatchdog ? -1 : Long.parseLong(setting(resource, "leaseMs"));
    try {
      return lock.tryLock(1000, leaseMs, TimeUnit.MILLISECONDS) ? "ok" : "refused";
    } catch (InterruptedException | RuntimeException error) {
      System.err.println(error);
      return "error";
    }
  }

  static String release(RLock lock) {
    try {
      lock.unlock();
      return "ok";
    } catch (IllegalMonitorStateException notOwned) {
      return "gone";
    } catch (RuntimeException error) {
      System.err.println(error);
      return "error";
    }
  }

  static void serveRequests() {
    while (true) {
      sleep(between(100, 400));
      readCache();
    }
  }

  static void readCache() {
    try {
      redisson.getBucket("product:" + between(0, 500)).get();
    } catch (RuntimeException error) {
      System.err.println(error);
    }
  }

  static void drain() {
    idle = true;
    do {
      sleep(100);
    } while (active.get() > 0);
  }

  static void report(Task task, String call, String result, long fromMs) {
    long atMs = System.currentTimeMillis();
    System.out.println(JSON.createObjectNode()
        .put("resource", task.resource()).put("key", task.key()).put("label", task.label())
        .put("call", call).put("result", result).put("fromMs", fromMs).put("atMs", atMs));
  }

  static String setting(String resource, String name) {
    return locks.get(resource).get(name).asString();
  }

  static int between(int from, int to) {
    return ThreadLocalRandom.current().nextInt(from, to);
  }

  static void sleep(int ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }
}
