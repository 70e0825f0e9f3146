# All nodes lose power while newly created quorum queues are in use. Some queues are lost, along with their confirmed messages.
target: rabbitmq
workload: unordered-queue
rate: 100
time_limit: 6s
op_timeout: 2s
expect: violation
schedule:
  - {at: 5s, for: 500ms, fault: "unplug:all"}
