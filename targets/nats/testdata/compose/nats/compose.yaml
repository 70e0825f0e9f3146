# Three JetStream servers. By default, each write is fsynced before it is acknowledged.
# With SYNC_INTERVAL=120s, which is the server's own default, a power loss of all nodes (unplug:all) loses acknowledged writes.
x-server: &server
  image: capsize-standin/nats
  environment:
    APP_USER: shop
    APP_PASSWORD: jetstream-secret
    SYNC_INTERVAL: ${SYNC_INTERVAL:-always}

services:
  nats1:
    <<: *server
    command: nats-server --config /etc/nats/nats.conf --name east
    volumes: ["./nats.conf:/etc/nats/nats.conf:ro", "store1:/data"]
  nats2:
    <<: *server
    command: nats-server --config /etc/nats/nats.conf --name central
    volumes: ["./nats.conf:/etc/nats/nats.conf:ro", "store2:/data"]
  nats3:
    <<: *server
    command: nats-server --config /etc/nats/nats.conf --name west
    volumes: ["./nats.conf:/etc/nats/nats.conf:ro", "store3:/data"]

volumes: {store1: {}, store2: {}, store3: {}}

networks: {default: {internal: true}}
