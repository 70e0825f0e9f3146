# Quorum queues, while one node is isolated.
target: rabbitmq
workload: unordered-queue
nodes: 3
rate: 50
time_limit: 30s
op_timeout: 2s
schedule:
  - {at: 5s, for: 12s, fault: "partition:one"}
