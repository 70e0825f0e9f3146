# An isolated primary keeps committing for a few seconds, and the failover discards those commits.
target: postgres/patroni
workload: list-append
nodes: 3
rate: 40
time_limit: 42s
expect: violation
schedule:
  - {at: 3s, for: 30s, fault: "partition:leader"}
