# Patroni promotes only a standby that has every commit.
target: postgres/patroni-sync
workload: list-append
nodes: 3
rate: 40
time_limit: 42s
schedule:
  - {at: 3s, for: 30s, fault: "partition:leader"}
