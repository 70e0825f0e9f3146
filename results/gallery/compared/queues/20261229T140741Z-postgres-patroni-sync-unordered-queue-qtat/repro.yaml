# Repeat the operations and fault schedule of run 20261229T140741Z-postgres-patroni-sync-unordered-queue-qtat with:
# capsize run repro.yaml
target: postgres/patroni-sync
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 1m6s
op_timeout: 3s
seed: 2
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8385215701527044273
- at: 35.5s
  for: 1s
  fault: unplug:all
  seed: 2022779597595086300
