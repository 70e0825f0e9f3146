# A JetStream log with an fsync before each acknowledgement, while the stream's leader is isolated.
target: nats-stream/sync-always
workload: log
nodes: 3
rate: 60
time_limit: 22s
schedule:
  - {at: 4s, for: 12s, fault: "partition:leader"}
