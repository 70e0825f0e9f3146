# Repeat the operations and fault schedule of run 20261229T140256Z-nats-stream-unordered-queue-e75g with:
# capsize run repro.yaml
target: nats-stream
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 30s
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
- at: 17.5s
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
