# Three brokers that find each other at startup. By default, a quorum queue fsyncs each message before it confirms it.
# With WAL_SYNC=none, a power loss of all nodes (unplug:all) discards confirmed messages with their queues' Raft logs. Such a queue may
# never respond again, which is reported as a failure to recover.
# RabbitMQ 4.0.5 can also lose a new queue in the safe configuration (docs/evidence/rabbitmq.md), so use --precreate.
x-broker: &broker
  image: capsize-standin/rabbitmq
  command: rabbitmq-server
  environment:
    RABBITMQ_DEFAULT_USER: shop
    RABBITMQ_DEFAULT_PASS: broker-secret
    RABBITMQ_DEFAULT_VHOST: orders
    RABBITMQ_ERLANG_COOKIE: cluster-secret
    # The flags with a plus keep an idle broker from using a core.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: >-
      -ra wal_sync_method ${WAL_SYNC:-datasync} -kernel net_ticktime 5 +S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none
    HOME: /var/lib/rabbitmq
    LANG: C.UTF-8

services:
  rabbit1:
    <<: *broker
    hostname: rabbit1
    volumes: ["./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro", "data1:/var/lib/rabbitmq"]
  rabbit2:
    <<: *broker
    hostname: rabbit2
    volumes: ["./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro", "data2:/var/lib/rabbitmq"]
  rabbit3:
    <<: *broker
    hostname: rabbit3
    volumes: ["./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro", "data3:/var/lib/rabbitmq"]

volumes: {data1: {}, data2: {}, data3: {}}

networks: {default: {internal: true}}
