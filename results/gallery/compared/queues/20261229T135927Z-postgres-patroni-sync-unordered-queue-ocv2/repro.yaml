# Repeat the operations and fault schedule of run 20261229T135927Z-postgres-patroni-sync-unordered-queue-ocv2 with:
# capsize run repro.yaml
target: postgres/patroni-sync
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 1m9.5s
op_timeout: 1s
seed: 1
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 4s
  for: 200ms
  fault: kill:leader
  seed: 8301082307532097718
- at: 35.5s
  for: 30s
  fault: kill:leader
  seed: 1133448004688129539
