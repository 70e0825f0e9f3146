# Locks with leases on five datastores: capsize nightly results/plans/locks.yaml --runs 10
targets: [etcd, redis, nats-kv, zookeeper, postgres/sync]
workload: lease
faults: [partition:leader, pause:leader, "clock:leader:+30s"]
nodes: 3
rate: 60
op_timeout: 1s
time_limit: 16s
interval: 16s
fault_duration: 7s
