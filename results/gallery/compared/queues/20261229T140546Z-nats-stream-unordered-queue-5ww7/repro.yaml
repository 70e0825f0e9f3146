# Repeat the operations and fault schedule of run 20261229T140546Z-nats-stream-unordered-queue-5ww7 with:
# capsize run repro.yaml
target: nats-stream
workload: unordered-queue
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 20s
fault_duration: 12s
seed: 1
fail_fast: false
require: durable
runtime: containers
