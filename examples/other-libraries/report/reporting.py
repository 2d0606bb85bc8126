import contextlib, json, os, socket, threading, time, urllib.request
from redis.exceptions import LockError, LockNotOwnedError

def post_loss(loss):
    with contextlib.suppress(Exception):
        request = urllib.request.Request("http://127.0.0.1:9723/v1/losses", json.dumps(loss).encode(), {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=2).close()

@contextlib.contextmanager
def reporting(lock):
    if not lock.acquire(): raise LockError("the lock was not granted")
    granted = time.monotonic()
    try: yield lock
    finally:
        try: lock.release()
        except LockNotOwnedError:
            loss = {"key": os.fsdecode(lock.name), "holder": f"{socket.gethostname()}:{os.getpid()}", "holdMs": (time.monotonic() - granted) * 1000}
            threading.Thread(target=post_loss, args=[loss]).start()
            raise
