# Repeat the operations and fault schedule of run 20261229T143626Z-nats-kv-sync-always-register-once-m2cl with:
# capsize run repro.yaml
target: nats-kv/sync-always
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 21s
op_timeout: 1s
seed: 3
fail_fast: false
require: durable,linearizable
runtime: containers
schedule:
- at: 3s
  for: 12s
  fault: partition:leader
  seed: 353724227037019442
