# Repeat the operations and fault schedule of run 20261229T143406Z-zookeeper-register-once-b2bb with:
# capsize run repro.yaml
target: zookeeper
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 17s
op_timeout: 1s
seed: 2
fail_fast: false
require: durable,linearizable
runtime: containers
schedule:
- at: 3s
  for: 8s
  fault: partition:leader
  seed: 8385215701527044273
