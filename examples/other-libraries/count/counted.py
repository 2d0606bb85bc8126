from contextlib import contextmanager
from prometheus_client import Counter, Gauge
from redis.exceptions import LockNotOwnedError

def counter(name, **labels):
    labels |= {"store": "default", "resource": "report"}
    return Counter(f"redis_lock_{name}", name, labels).labels(**labels)

Gauge("redis_lock_resource_source_info", "source", ["store", "resource", "source"], multiprocess_mode="max").labels("default", "report", "application").set(1)
calls, failed = counter("acquire", mode="wait"), counter("acquire_failures", mode="wait", reason="wait_limit")
releases, lost = counter("release"), counter("lost", detected_by="release")
not_owned = counter("release_not_owned", cause="expired")

@contextmanager
def counted(lock):  # with counted(redis.lock("report:1", timeout=30, blocking_timeout=5)): …
    calls.inc()
    if not lock.acquire():
        failed.inc()
        raise TimeoutError("the lock was not granted")
    try:
        yield lock
    finally:
        releases.inc()
        with not_owned.count_exceptions(LockNotOwnedError), lost.count_exceptions(LockNotOwnedError):
            lock.release()
