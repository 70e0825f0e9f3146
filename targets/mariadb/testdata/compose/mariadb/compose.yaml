# A MariaDB Galera Cluster of three nodes. It is safe by default. With FLUSH_LOG_AT_COMMIT=0, no node syncs its log when it commits, and a
# power loss of all nodes (unplug:all) loses acknowledged writes.
x-galera: &galera
  image: capsize-standin/mariadb
  entrypoint: [/bin/sh, /start.sh]
  # The long timeout makes the loss certain, and has no effect if every commit is synced.
  command: ["--innodb-flush-log-at-trx-commit=${FLUSH_LOG_AT_COMMIT:-1}", --innodb-flush-log-at-timeout=30]

x-environment: &environment
  MARIADB_ROOT_PASSWORD: example-password
  MARIADB_DATABASE: shop

services:
  galera1:
    <<: *galera
    environment: {<<: *environment, NODE_NAME: galera1, BOOTSTRAP: "yes"}
    volumes: ["./start.sh:/start.sh:ro", "./galera.cnf:/etc/galera.cnf:ro", "galera1:/var/lib/mysql"]
  galera2:
    <<: *galera
    environment: {<<: *environment, NODE_NAME: galera2}
    volumes: ["./start.sh:/start.sh:ro", "./galera.cnf:/etc/galera.cnf:ro", "galera2:/var/lib/mysql"]
  galera3:
    <<: *galera
    environment: {<<: *environment, NODE_NAME: galera3}
    volumes: ["./start.sh:/start.sh:ro", "./galera.cnf:/etc/galera.cnf:ro", "galera3:/var/lib/mysql"]

volumes: {galera1: {}, galera2: {}, galera3: {}}

networks: {default: {internal: true}}
