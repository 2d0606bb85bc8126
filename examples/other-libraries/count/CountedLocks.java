import io.micrometer.core.instrument.*;
import java.util.concurrent.TimeUnit;
import org.redisson.api.RLock;

public class CountedLocks {
  private final Counter calls, failed, releases, notOwned, lost;

  public CountedLocks(MeterRegistry registry, String resource) {
    Tags tags = Tags.of("store", "default", "resource", resource);
    Gauge.builder("redis.lock.resource.source.info", () -> 1).tags(tags.and("source", "application")).register(registry);
    calls = registry.counter("redis.lock.acquire", tags.and("mode", "wait"));
    failed = registry.counter("redis.lock.acquire.failures", tags.and("mode", "wait", "reason", "wait_limit"));
    releases = registry.counter("redis.lock.release", tags);
    notOwned = registry.counter("redis.lock.release.not.owned", tags.and("cause", "expired"));
    lost = registry.counter("redis.lock.lost", tags.and("detected_by", "release"));
  }

  public boolean run(RLock lock, long waitMs, long leaseMs, Runnable work) throws InterruptedException {
    calls.increment();
    if (!lock.tryLock(waitMs, leaseMs, TimeUnit.MILLISECONDS)) { failed.increment(); return false; }
    try { work.run(); return true; } finally {
      releases.increment();
      try { lock.unlock(); } catch (IllegalMonitorStateException e) { notOwned.increment(); lost.increment(); throw e; }
    }
  }
}
