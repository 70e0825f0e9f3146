# An isolated primary cannot commit.
target: postgres/sync
workload: list-append
nodes: 3
rate: 120
time_limit: 9s
schedule:
  - {at: 3s, for: 3s, fault: "partition:leader"}
