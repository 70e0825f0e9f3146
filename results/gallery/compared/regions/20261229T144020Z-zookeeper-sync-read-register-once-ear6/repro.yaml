# Repeat the operations and fault schedule of run 20261229T144020Z-zookeeper-sync-read-register-once-ear6 with:
# capsize run repro.yaml
target: zookeeper/sync-read
workload: register-once
nodes: 3
regions: 1+1+1:70ms
concurrency: 2n
rate: 200
keys: 0
time_limit: 28s
op_timeout: 1.7s
seed: 1
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 6s
  for: 16s
  fault: partition:region
  seed: 8301082307532097718
