"""Broken: the worker removes votes from the queue before it has counted them."""
import json
import sys
import time

from kit import FIXED, ROLE, redis, serve


def api(request):
    if request.command != "POST":
        return 404, {"error": "not found"}
    redis("SADD", "new", json.loads(request.body)["id"])
    return 202, {"status": "accepted"}


if ROLE == "check":
    lost = sorted(set(sys.stdin.read().split()) - set(redis("SMEMBERS", "counted")))
    sys.exit(f"{len(lost)} votes are not counted" if lost else 0)
while ROLE == "worker":
    try:
        batch = redis("SRANDMEMBER" if FIXED else "SPOP", "new", 1000)
        time.sleep(0.3)  # stands for the work
        if batch:
            redis("SADD", "counted", *batch)
            redis("SREM", "new", *batch)
    except OSError:
        time.sleep(0.5)
serve(api)
