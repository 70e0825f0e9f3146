"""Broken: after the cache's first error, the application never uses it again."""
from kit import FIXED, redis, serve

has_cache = True


def route(request):
    global has_cache
    try:
        if has_cache:
            redis("INCR", "hits", host="cache")
    except OSError:
        has_cache = FIXED
    return 200, {"visits": redis("INCR", "visits")}


serve(route)
