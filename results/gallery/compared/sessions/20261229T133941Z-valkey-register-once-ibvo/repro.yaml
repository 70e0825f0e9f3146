# Repeat the operations and fault schedule of run 20261229T133941Z-valkey-register-once-ibvo with:
# capsize run repro.yaml
target: valkey
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 18s
op_timeout: 1s
seed: 1
fail_fast: false
require: read-your-writes,durable
runtime: containers
schedule:
- at: 4s
  for: 200ms
  fault: kill:leader
  seed: 8301082307532097718
- at: 10s
  for: 4s
  fault: kill:leader
  seed: 1133448004688129539
