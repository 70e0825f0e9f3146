# Repeat the operations and fault schedule of run 20261227T095636Z-postgres-read-committed-register-once-db3y with:
# capsize run repro.yaml
target: postgres/read-committed
workload: register-once
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 14s
op_timeout: 3s
seed: 1
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8301082307532097718
- at: 9.5s
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
