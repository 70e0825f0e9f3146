# Repeat the operations and fault schedule of run 20261229T140211Z-nats-stream-sync-always-unordered-queue-x6cv with:
# capsize run repro.yaml
target: nats-stream/sync-always
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 33.5s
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
- at: 17.5s
  for: 12s
  fault: kill:leader
  seed: 1133448004688129539
