# Repeat the operations and fault schedule of run 20261229T133130Z-redis-wait-register-once-beom with:
# capsize run repro.yaml
target: redis/wait
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 17s
op_timeout: 1s
seed: 2
fail_fast: false
require: read-your-writes,durable
runtime: containers
schedule:
- at: 3s
  for: 8s
  fault: partition:leader
  seed: 8385215701527044273
