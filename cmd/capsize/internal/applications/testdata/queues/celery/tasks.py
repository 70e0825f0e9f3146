import os
import socket

from celery import Celery
from redis import Redis

app = Celery("tasks", broker="redis://redis")
store = Redis("redis")
if os.environ.get("KEEPALIVE") == "1":
    probes = {socket.TCP_KEEPIDLE: 10, socket.TCP_KEEPINTVL: 5, socket.TCP_KEEPCNT: 3}
    app.conf.broker_transport_options = {"socket_keepalive": True, "socket_keepalive_options": probes}


@app.task(autoretry_for=[Exception], retry_backoff=True, max_retries=None)
def work(owner, n):
    store.sadd(owner, n)


submit = work.delay

if __name__ == "__main__":
    app.worker_main(["worker", "--concurrency=1"])
