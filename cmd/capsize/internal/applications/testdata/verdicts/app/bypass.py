"""Broken: after an error of the cache, the application never uses it again. With COOLDOWN, it is correct, and waits for that many seconds."""
import os
import time

from kit import FIXED, redis, serve

COOLDOWN = 0 if FIXED else float(os.environ["COOLDOWN"])
skip_until = 0


def route(request):
    global skip_until
    try:
        if time.monotonic() >= skip_until:
            redis("INCR", "hits", host="cache")
    except OSError:
        skip_until = time.monotonic() + COOLDOWN
    return 200, {"visits": redis("INCR", "visits")}


serve(route)
