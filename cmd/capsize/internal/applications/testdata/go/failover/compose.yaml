# Redis records its role in its configuration file. With --replicaof, a promoted server would restart as a replica.
services:
  api:
    build: {context: ., target: app}
    environment: {FIXED: "${FIXED:-0}"}
    ports: ["8080"]
    depends_on: [sentinel]
  redis-1:
    image: capsize-standin/redis
    command: redis-server /data/redis.conf
    volumes: ["./redis-1:/data"]
  redis-2:
    image: capsize-standin/redis
    command: redis-server /data/redis.conf
    volumes: ["./redis-2:/data"]
    depends_on: [redis-1]
  sentinel:
    image: capsize-standin/redis
    command: redis-server /data/sentinel.conf --sentinel
    volumes: ["./sentinel:/data"]
    depends_on: [redis-1, redis-2]
