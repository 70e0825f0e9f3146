# The built-in Raft service, in containers. Reads and writes go through consensus, so no anomaly is allowed.
target: raft
runtime: containers
workload: register
nemesis: partition,pause,kill
nodes: 3
concurrency: 2n
rate: 70
time_limit: 12s
interval: 3s
duration: 2s
