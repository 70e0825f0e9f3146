# Repeat the operations and fault schedule of run 20261229T135717Z-rabbitmq-unordered-queue-j4tu with:
# capsize run repro.yaml
target: rabbitmq
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 50
keys: 0
time_limit: 1m36s
op_timeout: 1s
seed: 1
fail_fast: false
require: durable
runtime: containers
schedule:
- at: 4s
  for: 200ms
  fault: kill:leader-or-one
  seed: 8301082307532097718
- at: 50.5s
  for: 15s
  fault: kill:leader-or-one
  seed: 1133448004688129539
