# etcd with its default reads is linearizable, so no anomaly is allowed.
target: etcd
workload: register
nemesis: partition,pause,kill
nodes: 3
concurrency: 2n
rate: 68
time_limit: 12s
interval: 3s
duration: 2s
