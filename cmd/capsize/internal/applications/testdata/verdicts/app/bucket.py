"""Correct: a token bucket allows a burst of 150 requests, and then 10 per second."""
import time

from kit import redis, serve

tokens = 150
refilled = time.monotonic()


def route(request):
    global tokens, refilled
    now = time.monotonic()
    tokens = min(150, tokens + 10 * (now - refilled))
    refilled = now
    if tokens < 1:
        return 429, {"error": "slow down"}
    tokens -= 1
    return 200, {"visits": redis("INCR", "visits")}


serve(route)
