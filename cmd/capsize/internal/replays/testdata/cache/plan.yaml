# The same test as TestPartition, with one process for each node.
run: go run ./testdata/cache/server {name}
speaks: http
runtime: simulation
workload: register
without: cas
nodes: 3
rate: 100
keys: 1
time_limit: 3s
schedule:
  - {at: 1s, for: 1s, fault: "partition:n3"}
