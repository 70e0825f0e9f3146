# Both servers mount one volume, and use different file names in it. By default, the primary never syncs.
services:
  store-primary:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync ${FSYNC:-no} --appenddirname primary --dbfilename primary.rdb
    volumes: ["data:/data"]
  store-replica:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --replicaof store-primary 6379 --dbfilename replica.rdb
    volumes: ["data:/data"]

volumes: {data: {}}
