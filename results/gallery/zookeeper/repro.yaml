# Each node serves plain reads from its local state, so an isolated node returns stale values for two seconds.
target: zookeeper
workload: register
nemesis: partition:one
nodes: 3
concurrency: 2n
rate: 65
time_limit: 12s
interval: 6s
duration: 3s
expect: violation
