# Repeat the operations and fault schedule of run 20261229T140434Z-redis-wait-unordered-queue-bzbs with:
# capsize run repro.yaml
target: redis/wait
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 15s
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
- at: 10s
  when: 51ms after leader changes
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
