# Repeat the operations and fault schedule of run 20261229T135205Z-rabbitmq-unordered-queue-qb5d with:
# capsize run repro.yaml
target: rabbitmq
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 28.5s
op_timeout: 1s
seed: 2
fail_fast: false
precreate: true
require: durable
runtime: containers
schedule:
- at: 6s
  for: 15s
  fault: partition:one
  seed: 8385215701527044273
