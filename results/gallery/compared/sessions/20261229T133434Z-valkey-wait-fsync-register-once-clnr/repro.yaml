# Repeat the operations and fault schedule of run 20261229T133434Z-valkey-wait-fsync-register-once-clnr with:
# capsize run repro.yaml
target: valkey/wait-fsync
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
