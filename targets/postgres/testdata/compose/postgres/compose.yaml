# PostgreSQL with a streaming standby. It is safe by default. With SYNCHRONOUS_COMMIT=off, the primary acknowledges commits before it has
# synced them, and a power loss (unplug:all) loses acknowledged writes.
x-server: &server
  image: capsize-standin/postgres
  entrypoint: [/bin/sh, /start.sh]
  # The long delay makes the loss certain, and has no effect on synchronous commits.
  command: [-c, "synchronous_commit=${SYNCHRONOUS_COMMIT:-on}", -c, wal_writer_delay=10s, -c, wal_retrieve_retry_interval=500ms]
  stop_signal: SIGINT
  healthcheck: {test: [CMD, pg_isready, -q, -h, 127.0.0.1, -U, shop], interval: 1s, retries: 120}

x-environment: &environment
  POSTGRES_USER: shop
  POSTGRES_PASSWORD: example-password
  PGDATA: /var/lib/postgresql/data

services:
  pg-primary:
    <<: *server
    environment: *environment
    volumes: ["./start.sh:/start.sh:ro", "primary:/var/lib/postgresql/data"]
  pg-standby:
    <<: *server
    environment: {<<: *environment, PRIMARY_HOST: pg-primary}
    volumes: ["./start.sh:/start.sh:ro", "standby:/var/lib/postgresql/data"]

volumes: {primary: {}, standby: {}}

networks: {default: {internal: true}}
