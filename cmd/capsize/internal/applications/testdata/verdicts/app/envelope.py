"""Broken: after an error of the database, the responses lack their stock for good, but keep their envelope and their status."""
from kit import FIXED, redis, serve

has_stock = True


def route(request):
    global has_stock
    try:
        visits = redis("INCR", "visits")
    except OSError:
        has_stock = FIXED
        raise
    return 200, {"data": {"visits": visits, "stock": {"left": 3} if has_stock else {}}}


serve(route)
