"""Slow: after the database's first restart, requests hang until a timer of TIMER seconds notices the dead connection."""
import os
import time

from kit import redis, serve

stuck_until = None


def route(request):
    global stuck_until
    if stuck_until and time.monotonic() < stuck_until:
        time.sleep(6)
        return 504, {"error": "the database does not respond"}
    try:
        return 200, {"visits": redis("INCR", "visits")}
    except ConnectionRefusedError:
        stuck_until = stuck_until or time.monotonic() + int(os.environ["TIMER"])
        raise


serve(route)
