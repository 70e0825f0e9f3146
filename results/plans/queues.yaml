# Queues, in order and in any order: capsize nightly results/plans/queues.yaml
targets: [rabbitmq, nats-stream, redis, valkey, postgres/sync]
workloads: [queue, unordered-queue]
