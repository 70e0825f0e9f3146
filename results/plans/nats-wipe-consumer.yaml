# A consumer's replicas diverge after one node has lost its disk while another was cut off; see docs/evidence/nats-wipe.md.
target: nats-stream@2.15.4
runtime: simulation
workload: unordered-queue
nodes: 3
rate: 15
keys: 20
time_limit: 56s
op_timeout: 250ms
schedule:
  - {at: 3s, for: 36s, fault: "partition:one"}
  - {at: 28s, for: 500ms, fault: "wipe:one", lane: 1}
