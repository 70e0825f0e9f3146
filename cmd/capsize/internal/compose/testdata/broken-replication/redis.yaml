# A durable primary and its replica. With BROKEN=1, the replica logs in as a user that the primary forgets when it restarts.
services:
  primary:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always --repl-diskless-sync-delay 0
    volumes: [/data]
  replica:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --replicaof primary 6379 ${BROKEN:+--masteruser copier --masterauth any}
    volumes: [/data]
  setup:
    image: capsize-standin/redis
    command: redis-cli -h primary acl setuser copier on nopass +@all
    restart: on-failure
