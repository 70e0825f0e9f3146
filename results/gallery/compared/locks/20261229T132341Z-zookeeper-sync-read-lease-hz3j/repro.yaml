# Repeat the operations and fault schedule of run 20261229T132341Z-zookeeper-sync-read-lease-hz3j with:
# capsize run repro.yaml
target: zookeeper/sync-read
workload: lease
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 24s
op_timeout: 3s
seed: 2
fail_fast: false
require: exclusive,fencing,expires
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8385215701527044273
- at: 13s
  for: 1s
  fault: unplug:all
  seed: 2022779597595086300
