# Tests FIFO queues and unordered queues:
#   capsize nightly results/plans/queues.yaml
targets: [rabbitmq, nats-stream, redis, valkey, postgres/sync]
workloads: [queue, unordered-queue]
