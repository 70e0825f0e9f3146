# A primary that is cut off goes on alone. Nothing promotes a standby, so nothing is lost.
target: postgres/async
workload: list-append
nodes: 3
rate: 120
time_limit: 9s
schedule:
  - {at: 3s, for: 3s, fault: "partition:leader"}
