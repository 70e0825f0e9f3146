"""Broken: a graceful stop interrupts the worker, whose cleanup then removes the unfinished orders from the queue. A kill skips that."""
import json
import signal
import sys
import time

from kit import FIXED, ROLE, redis, serve


def api(request):
    if request.command != "POST":
        return 404, {"error": "not found"}
    redis("SADD", "new", json.loads(request.body)["id"])
    return 202, {"status": "accepted"}


def ship(batch):
    try:
        time.sleep(0.3)  # stands for the work
    except SystemExit:
        if batch and not FIXED:
            redis("SREM", "new", *batch)
        raise
    if batch:
        redis("SADD", "shipped", *batch)
        redis("SREM", "new", *batch)


if ROLE == "check":
    lost = set(sys.stdin.read().split()) - set(redis("SMEMBERS", "shipped"))
    sys.exit(f"{len(lost)} orders have not shipped" if lost else 0)
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
while ROLE == "worker":
    try:
        ship(redis("SRANDMEMBER", "new", 1000))
    except OSError:
        time.sleep(0.5)
serve(api)
