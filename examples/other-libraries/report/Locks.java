import java.net.URI;
import java.net.http.*;
import java.time.Duration;
import java.util.concurrent.*;
import java.util.stream.Collectors;
import org.redisson.api.RLock;

public class Locks {
  static final HttpClient HTTP = HttpClient.newHttpClient();

  public static boolean withLock(RLock lock, long waitMs, long leaseMs, Runnable work) throws InterruptedException {
    if (!lock.tryLock(waitMs, leaseMs, TimeUnit.MILLISECONDS)) return false;
    long granted = System.nanoTime();
    try { work.run(); return true; } finally {
      try { lock.unlock(); } catch (IllegalMonitorStateException lost) {
        CompletableFuture.runAsync(() -> postLoss(lock.getName(), granted));
        throw lost;
      }
    }
  }

  static void postLoss(String key, long granted) {
    var holder = System.getenv().getOrDefault("HOSTNAME", "pid") + ":" + ProcessHandle.current().pid();
    var loss = "{\"key\":" + json(key) + ",\"holder\":" + json(holder) + ",\"holdMs\":" + (System.nanoTime() - granted) / 1e6 + "}";
    HTTP.sendAsync(HttpRequest.newBuilder(URI.create("http://127.0.0.1:9723/v1/losses")).timeout(Duration.ofSeconds(2))
        .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(loss)).build(), HttpResponse.BodyHandlers.discarding());
  }

  static String json(String text) {
    return text.chars().mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? String.format("\\u%04x", c) : String.valueOf((char) c))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
