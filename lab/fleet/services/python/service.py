"""A service with redis-py's Lock. See ../protocol.ts."""

import json
import os
import random
import signal
import sys
import threading
import time

import redis

LOCKS = json.loads(os.environ["LOCKS"])
ADDRESSES = [address.split(":") for address in os.environ["SENTINELS"].split(",")]

sentinel = redis.Sentinel([(host, int(port)) for host, port in ADDRESSES], socket_timeout=3)
client = sentinel.master_for("fleet", socket_timeout=3)
active = set()
idle = threading.Event()


def now_ms():
    return int(time.time() * 1000)


def result_of(action):
    try:
        return "refused" if action() is False else "ok"
    except redis.exceptions.LockNotOwnedError:
        return "gone"
    except Exception as error:
        print(repr(error), file=sys.stderr)
        return "error"


def call_and_report(task, call, action):
    report = {name: task[name] for name in ("resource", "key", "label")}
    report.update(call=call, fromMs=now_ms())
    report.update(result=result_of(action), atMs=now_ms())
    # A single write, so that the lines of two threads cannot mix.
    os.write(1, f"{json.dumps(report)}\n".encode())
    return report["result"]


def read_cache():
    result_of(lambda: client.get(f"product:{random.randrange(500)}"))


def hold(task):
    """Does the task, and returns whether it got the lock."""
    settings = LOCKS[task["resource"]]
    waits = settings["use"] not in ("job", "throttle")
    lock = client.lock(task["key"], timeout=settings["leaseMs"] / 1000, blocking=waits, blocking_timeout=1)
    active.add(lock)
    try:
        if call_and_report(task, "acquire", lock.acquire) != "ok":
            return False
        if random.random() < 0.5:
            read_cache()
        if settings["use"] != "throttle":
            time.sleep(task["workMs"] / 1000)
            call_and_report(task, "release", lock.release)
        return True
    finally:
        active.discard(lock)


def retry_until_held(task):
    while not hold(task):
        time.sleep(0.1)


def work(resource):
    while True:
        time.sleep(random.uniform(4, 12))
        if not idle.is_set():
            key = f"{LOCKS[resource]['prefix']}{random.randint(1, 8)}"
            hold({"resource": resource, "key": key, "workMs": random.uniform(100, 1500), "label": ""})


def serve_requests():
    while True:
        time.sleep(random.uniform(0.2, 0.8))
        read_cache()


def drain(*_):
    idle.set()
    time.sleep(0.1)
    while active:
        time.sleep(0.1)
    os._exit(0)


def in_background(function, *args):
    threading.Thread(target=function, args=args, daemon=True).start()


def main():
    signal.signal(signal.SIGTERM, drain)
    print("ready", flush=True)
    used_all_day = [name for name, lock in LOCKS.items() if lock["use"] in ("busy", "throttle")]
    for resource in used_all_day:
        in_background(work, resource)
    if used_all_day:
        in_background(serve_requests)
    for command in map(json.loads, sys.stdin):
        if command["action"] == "hold":
            in_background(retry_until_held, command)
        elif command["action"] == "try":
            in_background(hold, command)
        elif command["action"] == "idle":
            idle.set()
        else:
            idle.clear()


main()
