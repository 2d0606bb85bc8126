import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.config.Config;

public class Drill {
  public static void main(String[] args) throws Exception {
    var config = new Config();
    config.useSingleServer().setAddress("redis://127.0.0.1:6379");
    var redisson = Redisson.create(config);
    var lock = redisson.getLock("lock:drill:1");
    for (int hold = 0; hold < 25; hold++) {
      lock.lock(3, TimeUnit.SECONDS);
      Thread.sleep(hold == 20 ? 6000 : 1000);
      try { lock.unlock(); } catch (IllegalMonitorStateException lost) { System.out.println(lost); }
      Thread.sleep(200);
    }
    redisson.shutdown();
  }
}
