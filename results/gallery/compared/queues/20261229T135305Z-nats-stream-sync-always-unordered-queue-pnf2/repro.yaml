# Repeat the operations and fault schedule of run 20261229T135305Z-nats-stream-sync-always-unordered-queue-pnf2 with:
# capsize run repro.yaml
target: nats-stream/sync-always
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 24s
op_timeout: 1s
seed: 2
fail_fast: false
precreate: true
require: durable
runtime: containers
schedule:
- at: 6s
  for: 12s
  fault: partition:leader
  seed: 8385215701527044273
