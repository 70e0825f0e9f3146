# A durable primary and its replica. With BROKEN=1, the primary discards its binary log when it restarts, which stops the replica.
x-server: &server
  image: capsize-standin/mariadb
  entrypoint: [sh, -e, /start.sh]
  volumes: ["./mariadb.sh:/start.sh:ro", /data]

services:
  primary:
    <<: *server
    command: --server-id=1 --log-bin=binlog --sync-binlog=1
    environment: {MARIADB_ROOT_PASSWORD: root, BROKEN: "${BROKEN:-}"}
  replica:
    <<: *server
    command: --server-id=2
    environment: {PRIMARY: primary}
