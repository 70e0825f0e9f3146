"""Odd but correct: has two equal stores, and stays with the one that worked last."""
from kit import redis, serve

OTHER = {"east": "west", "west": "east"}
current = "east"


def route(request):
    global current
    tried = current
    try:
        return 200, {"visits": redis("INCR", "visits", host=tried)}
    except OSError:
        current = OTHER[tried]
        raise


serve(route)
