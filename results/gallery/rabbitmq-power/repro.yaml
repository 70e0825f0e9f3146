# All nodes lose power while new quorum queues are in use. Some are forgotten, with their confirmed messages.
target: rabbitmq
workload: unordered-queue
rate: 100
time_limit: 6s
op_timeout: 2s
expect: violation
schedule:
  - {at: 5s, for: 500ms, fault: "unplug:all"}
