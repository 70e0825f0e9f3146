"""Broken: the client stops reconnecting for good when the database has been away for 25 s."""
import time

from kit import FIXED, redis, serve

last_success = time.monotonic()
is_closed = False


def route(request):
    global last_success, is_closed
    if is_closed:
        return 503, {"error": "the client is closed"}
    try:
        visits = redis("INCR", "visits")
    except OSError:
        is_closed = not FIXED and time.monotonic() - last_success > 25
        raise
    last_success = time.monotonic()
    return 200, {"visits": visits}


serve(route)
