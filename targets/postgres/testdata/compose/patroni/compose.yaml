# Three PostgreSQL servers under Patroni, with one etcd. It is safe by default. With SYNCHRONOUS_MODE=false, Patroni promotes a standby that
# lacks acknowledged writes if the primary is partitioned for longer than its lock lasts (partition:leader, 30 s).
x-patroni: &patroni
  image: capsize-standin/capsize-patroni
  command: [/bin/sh, /start.sh]
  depends_on: [etcd]

x-environment: &environment
  PATRONI_SUPERUSER_USERNAME: postgres
  PATRONI_SUPERUSER_PASSWORD: example-password
  PATRONI_REPLICATION_USERNAME: replicator
  PATRONI_REPLICATION_PASSWORD: replication-password
  SYNCHRONOUS_MODE: "${SYNCHRONOUS_MODE:-true}"

services:
  etcd:
    image: capsize-standin/etcd
    command: [etcd, --data-dir=/data, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379"]
    volumes: ["etcd:/data"]
  patroni1:
    <<: *patroni
    environment: {<<: *environment, PATRONI_NAME: patroni1}
    volumes: ["./start.sh:/start.sh:ro", "patroni1:/data"]
  patroni2:
    <<: *patroni
    environment: {<<: *environment, PATRONI_NAME: patroni2}
    volumes: ["./start.sh:/start.sh:ro", "patroni2:/data"]
  patroni3:
    <<: *patroni
    environment: {<<: *environment, PATRONI_NAME: patroni3}
    volumes: ["./start.sh:/start.sh:ro", "patroni3:/data"]

volumes: {etcd: {}, patroni1: {}, patroni2: {}, patroni3: {}}

networks: {default: {internal: true}}
