# As in Redis, the primary acknowledges writes before replicating them, and a failover discards the unreplicated writes.
target: valkey
workload: set
nodes: 3
rate: 55
time_limit: 14s
expect: violation
schedule:
  - {at: 3s, for: 7s, fault: "partition:leader"}
