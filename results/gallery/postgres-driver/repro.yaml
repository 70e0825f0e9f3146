# pgx cancels a commit that waits too long for the standby. The commit then becomes visible, and the failover discards it.
target: postgres/driver
workload: list-append
nodes: 3
rate: 40
time_limit: 42s
expect: violation
schedule:
  - {at: 3s, for: 30s, fault: "partition:leader"}
