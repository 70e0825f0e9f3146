"""Broken: the database's name is resolved only at the start."""
import socket

from kit import FIXED, redis, serve

HOST = "db" if FIXED else socket.gethostbyname("db")

serve(lambda request: (200, {"visits": redis("INCR", "visits", host=HOST)}))
