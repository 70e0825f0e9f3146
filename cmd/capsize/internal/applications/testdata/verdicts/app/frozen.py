"""Broken: the worker has no timeout, so it waits forever for the response to a request that a dead host has acknowledged."""
import time

from kit import FIXED, ROLE, Connection, redis, serve


def api(request):
    job = request.path.rpartition("/")[2]
    if request.command == "PUT":
        redis("SADD", "new", job)
        return 202, {"status": "accepted"}
    return 200, {"done": bool(redis("SISMEMBER", "done", job))}


while ROLE == "worker":
    try:
        connection = Connection(timeout=2 if FIXED else None)
        while True:
            if batch := connection.call("SMEMBERS", "new"):
                connection.call("SADD", "done", *batch)
                connection.call("SREM", "new", *batch)
            time.sleep(0.2)
    except OSError:
        time.sleep(0.5)
serve(api)
