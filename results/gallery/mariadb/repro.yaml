# Every node accepts writes, and serves reads from its local state.
target: mariadb
workload: list-append
nodes: 3
rate: 100
time_limit: 20s
expect: violation
schedule:
  - {at: 3s, for: 9s, fault: "partition:one"}
