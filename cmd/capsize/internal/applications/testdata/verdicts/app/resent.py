"""Broken: after a reset, a command that is not idempotent is sent again at once. After a kill, that second attempt is refused."""
import json
import sys

from kit import FIXED, ROLE, redis, serve


def api(request):
    if request.command != "POST":
        return 404, {"error": "not found"}
    command = ("HSET" if FIXED else "HINCRBY", "booked", json.loads(request.body)["id"], 1)
    try:
        redis(*command)
    except ConnectionResetError:
        redis(*command)
    return 201, {"status": "booked"}


if ROLE == "check":
    twice = [count for count in redis("HVALS", "booked") if count != "1"]
    sys.exit(f"{len(twice)} payments are booked twice" if twice else 0)
serve(api)
