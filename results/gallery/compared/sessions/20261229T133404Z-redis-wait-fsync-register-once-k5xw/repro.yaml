# Repeat the operations and fault schedule of run 20261229T133404Z-redis-wait-fsync-register-once-k5xw with:
# capsize run repro.yaml
target: redis/wait-fsync
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 17s
op_timeout: 1s
seed: 3
fail_fast: false
require: read-your-writes,durable
runtime: containers
schedule:
- at: 3s
  for: 8s
  fault: partition:leader
  seed: 353724227037019442
