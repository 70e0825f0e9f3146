# A Redis primary and a replica, without automatic failover. The password is in the mounted configuration file.
# It is safe by default. With APPENDFSYNC=no, it loses acknowledged writes under --nemesis unplug:all.
services:
  redis-primary:
    image: capsize-standin/redis
    command: redis-server /etc/redis/redis.conf --appendfsync ${APPENDFSYNC:-always}
    volumes: ["./redis.conf:/etc/redis/redis.conf:ro", "primary:/data"]
  redis-replica:
    image: capsize-standin/redis
    command: redis-server /etc/redis/redis.conf --appendfsync ${APPENDFSYNC:-always} --replicaof redis-primary 6379
    depends_on: [redis-primary]
    volumes: ["./redis.conf:/etc/redis/redis.conf:ro", "replica:/data"]

volumes: {primary: {}, replica: {}}

networks: {default: {internal: true}}
