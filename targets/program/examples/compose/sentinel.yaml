# Redis with two replicas, and three Sentinels that promote one of them if the primary is unreachable. See the project's README.
name: sentinel

x-replica: &replica
  image: redis:8.2.9
  command: redis-server --protected-mode no --dir /data --repl-diskless-sync-delay 0 --replicaof redis-1 6379
  volumes: [/data]
  depends_on: [redis-1]

x-sentinel: &sentinel
  image: redis:8.2.9
  command: redis-server /data/sentinel.conf --sentinel
  volumes: [./sentinel.conf:/data/sentinel.conf]
  depends_on: [redis-1, redis-2, redis-3]

services:
  redis-1:
    image: redis:8.2.9
    command: redis-server --protected-mode no --dir /data --repl-diskless-sync-delay 0
    volumes: [/data]
  redis-2: *replica
  redis-3: *replica
  sentinel-1: *sentinel
  sentinel-2: *sentinel
  sentinel-3: *sentinel
