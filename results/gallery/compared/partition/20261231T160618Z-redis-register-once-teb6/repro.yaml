# Repeat the operations and fault schedule of run 20261231T160618Z-redis-register-once-teb6 with:
# capsize run repro.yaml
target: redis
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
