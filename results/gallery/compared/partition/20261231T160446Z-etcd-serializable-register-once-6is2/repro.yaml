# Repeat the operations and fault schedule of run 20261231T160446Z-etcd-serializable-register-once-6is2 with:
# capsize run repro.yaml
target: etcd/serializable
workload: register-once
nodes: 3
concurrency: 3n
rate: 100
keys: 0
time_limit: 17s
op_timeout: 1s
seed: 1
fail_fast: false
readers: true
require: durable,linearizable
runtime: containers
schedule:
- at: 3s
  for: 8s
  fault: partition:leader
  seed: 8301082307532097718
