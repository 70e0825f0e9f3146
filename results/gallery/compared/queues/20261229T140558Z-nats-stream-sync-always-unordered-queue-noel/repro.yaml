# Repeat the operations and fault schedule of run 20261229T140558Z-nats-stream-sync-always-unordered-queue-noel with:
# capsize run repro.yaml
target: nats-stream/sync-always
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
