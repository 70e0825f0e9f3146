# Repeat the operations and fault schedule of run 20261229T140524Z-rabbitmq-unordered-queue-f65h with:
# capsize run repro.yaml
target: rabbitmq
workload: unordered-queue
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 40s
fault_duration: 15s
seed: 1
fail_fast: false
require: durable
runtime: containers
