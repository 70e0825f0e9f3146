# An isolated primary acknowledges writes to its shard until the node timeout expires. The failover discards those writes.
target: valkey/cluster
workload: register-once
nemesis: partition:leader
nodes: 6
concurrency: 2n
rate: 95
time_limit: 15s
interval: 14s
duration: 8s
expect: violation
