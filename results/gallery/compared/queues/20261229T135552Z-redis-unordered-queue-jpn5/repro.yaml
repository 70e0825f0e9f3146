# Repeat the operations and fault schedule of run 20261229T135552Z-redis-unordered-queue-jpn5 with:
# capsize run repro.yaml
target: redis
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 20s
op_timeout: 1s
seed: 3
fail_fast: false
precreate: true
require: durable
runtime: containers
schedule:
- at: 6s
  for: 8s
  fault: partition:leader
  seed: 353724227037019442
