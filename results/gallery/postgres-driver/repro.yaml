# pgx cancels a commit that waits too long for the standby. It can be read then, and the failover takes it back.
target: postgres/driver
workload: list-append
nodes: 3
rate: 40
time_limit: 42s
expect: violation
schedule:
  - {at: 3s, for: 30s, fault: "partition:leader"}
