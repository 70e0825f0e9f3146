# Repeat the operations and fault schedule of run 20261227T092428Z-zookeeper-lease-ekao with:
# capsize run repro.yaml
target: zookeeper
workload: lease
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 39s
op_timeout: 1s
seed: 2
fail_fast: false
require: exclusive,fencing,expires
runtime: containers
schedule:
- at: 3s
  for: 30s
  fault: partition:leader
  seed: 8385215701527044273
