"""Broken: after its first error, the worker stops waiting for jobs, and looks for them only every three seconds."""
import json
import time

from kit import FIXED, ROLE, redis, serve


def api(request):
    if request.command == "POST":
        job = json.loads(request.body)["id"]
        redis("RPUSH", "new", job)
        return 202, {"id": job}
    return 200, {"done": redis("SISMEMBER", "done", request.path.split("/")[-1]) == 1}


interval = 0.1
while ROLE == "worker":
    try:
        if batch := redis("LRANGE", "new", 0, -1):
            redis("SADD", "done", *batch)
            redis("LTRIM", "new", len(batch), -1)
    except OSError:
        interval = 0.1 if FIXED else 3
    time.sleep(interval)
serve(api)
