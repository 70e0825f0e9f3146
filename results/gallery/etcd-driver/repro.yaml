# The driver sends requests to the nodes in round-robin order, so the isolated node stalls every client.
target: etcd/driver
workload: register
nodes: 3
rate: 120
time_limit: 10s
schedule:
  - {at: 3s, for: 4s, fault: "partition:leader"}
