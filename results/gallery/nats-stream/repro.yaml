# JetStream queues, while the stream's leader is isolated.
target: nats-stream
workload: unordered-queue
nodes: 3
rate: 80
time_limit: 22s
schedule:
  - {at: 4s, for: 12s, fault: "partition:leader"}
