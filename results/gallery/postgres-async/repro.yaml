# An isolated primary keeps committing. No standby is promoted, so no writes are lost.
target: postgres/async
workload: list-append
nodes: 3
rate: 120
time_limit: 9s
schedule:
  - {at: 3s, for: 3s, fault: "partition:leader"}
