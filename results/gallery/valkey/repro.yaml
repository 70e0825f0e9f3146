# As Redis: the primary acknowledges alone, and the failover throws away what only it has.
target: valkey
workload: set
nodes: 3
rate: 55
time_limit: 14s
expect: violation
schedule:
  - {at: 3s, for: 7s, fault: "partition:leader"}
