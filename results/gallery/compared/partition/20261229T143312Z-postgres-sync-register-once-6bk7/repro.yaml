# Repeat the operations and fault schedule of run 20261229T143312Z-postgres-sync-register-once-6bk7 with:
# capsize run repro.yaml
target: postgres/sync
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 17s
op_timeout: 1s
seed: 1
fail_fast: false
require: durable,linearizable
runtime: containers
schedule:
- at: 3s
  for: 8s
  fault: partition:leader
  seed: 8301082307532097718
