# Tests lease-based locks on five datastores:
#   capsize nightly results/plans/locks.yaml --runs 10
targets: [etcd, redis, nats-kv, zookeeper, postgres/sync]
workload: lease
settings:
  - {nemesis: "partition:leader"}
  - {nemesis: "pause:leader"}
  - {nemesis: "clock:leader:+30s"}
  # The leader restarts before the lease expires, so a server that keeps locks only in memory grants the same lock twice.
  - {nemesis: "kill:leader", fault_duration: 200ms, interval: 8s}
nodes: 3
rate: 60
op_timeout: 1s
time_limit: 16s
interval: 16s
fault_duration: 7s
