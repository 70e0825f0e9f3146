# A durable primary and its standby. With BROKEN=1, the primary admits the standby only until it restarts.
x-server: &server
  image: capsize-standin/postgres
  entrypoint: [sh, -e, /start.sh]
  volumes: ["./postgres.sh:/start.sh:ro", /data]

services:
  primary:
    <<: *server
    environment: {BROKEN: "${BROKEN:-}"}
  replica:
    <<: *server
    environment: {PRIMARY: primary}
