# The driver sends calls to all nodes in turn, so every client waits for the one that is cut off.
target: etcd/driver
workload: register
nodes: 3
rate: 120
time_limit: 10s
schedule:
  - {at: 3s, for: 4s, fault: "partition:leader"}
