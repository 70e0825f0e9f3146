# Repeat the operations and fault schedule of run 20261229T135418Z-postgres-patroni-sync-unordered-queue-ymra with:
# capsize run repro.yaml
target: postgres/patroni-sync
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 51s
op_timeout: 1s
seed: 2
fail_fast: false
precreate: true
require: durable
runtime: containers
schedule:
- at: 6s
  for: 30s
  fault: partition:leader
  seed: 8385215701527044273
