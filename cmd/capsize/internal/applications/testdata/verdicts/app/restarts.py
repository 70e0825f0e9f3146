"""Correct: the worker exits with an error when it loses its connection, and with code 0 after 500 jobs. Its policy starts it again."""
import json
import sys
import time

from kit import ROLE, redis, serve


def api(request):
    if request.command == "POST":
        job = json.loads(request.body)["id"]
        redis("SADD", "new", job)
        return 202, {"id": job}
    return 200, {"done": redis("SISMEMBER", "done", request.path.split("/")[-1]) == 1}


def work():
    jobs = 0
    while jobs < 500:
        if batch := redis("SRANDMEMBER", "new", 100):
            redis("SADD", "done", *batch)
            redis("SREM", "new", *batch)
        jobs += len(batch)
        time.sleep(0.2)


if ROLE == "worker":
    try:
        sys.exit(work())
    except OSError:
        sys.exit("FATAL the connection to the database is lost")
serve(api)
