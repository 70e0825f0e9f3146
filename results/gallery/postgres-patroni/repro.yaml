# A primary that is cut off commits for some seconds. The failover throws that away.
target: postgres/patroni
workload: list-append
nodes: 3
rate: 40
time_limit: 42s
expect: violation
schedule:
  - {at: 3s, for: 30s, fault: "partition:leader"}
