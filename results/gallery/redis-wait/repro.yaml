# With WAIT 1, only replicated writes are acknowledged. But clients of an isolated primary can read writes that the failover discards.
target: redis/wait
workload: register
nemesis: partition:leader
nodes: 3
concurrency: 2n
rate: 65
time_limit: 14s
interval: 13s
duration: 7s
expect: violation
