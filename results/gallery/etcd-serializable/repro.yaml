# Each node serves serializable reads from its local state, so an isolated leader returns stale values.
target: etcd/serializable
workload: register
nemesis: partition:leader
nodes: 3
concurrency: 2n
rate: 70
time_limit: 12s
interval: 6s
duration: 4s
op_timeout: 500ms
expect: violation
