# The primary acknowledges writes before replicating them, even while it is isolated. The failover discards those writes.
target: redis
workload: set
nemesis: partition:leader
nodes: 3
concurrency: 2n
rate: 55
time_limit: 14s
interval: 13s
duration: 7s
expect: violation
