# The primary rejects writes after two seconds without a replica. The writes that it acknowledged in those two seconds are lost.
target: redis/min-replicas
workload: set
nemesis: partition:leader
nodes: 3
concurrency: 2n
rate: 55
time_limit: 14s
interval: 13s
duration: 7s
expect: violation
