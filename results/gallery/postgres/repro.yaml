# Serializable transactions on a single node, with crashes.
target: postgres
workload: list-append
nodes: 1
rate: 250
time_limit: 6s
concurrency: 12
keys: 3
schedule:
  - {at: 2s, for: 1s, fault: "kill:one"}
