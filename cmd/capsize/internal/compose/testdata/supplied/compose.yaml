# The server's only volume is a VOLUME of another service's image. That image, a job and a running service all put files there.
services:
  setup:
    build: .
    command: sh -ec 'mkdir -m 777 /data/store; echo "appendfsync always" >/data/store/job.conf'
  redis:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --dir /data/store --include /data/image.conf --include /data/store/job.conf
    volumes_from: [setup]
    depends_on: {setup: {condition: service_completed_successfully}}
  sidecar:
    build: .
    command: python3 -u /sidecar.py
    volumes_from: [redis]
