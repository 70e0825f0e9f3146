# Watches of a key-value bucket, while the stream's leader is isolated.
target: nats-kv/history
workload: watch
nodes: 3
rate: 60
time_limit: 22s
schedule:
  - {at: 4s, for: 12s, fault: "partition:leader"}
