# Repeat the operations and fault schedule of run 20261229T140630Z-redis-wait-fsync-unordered-queue-5ntt with:
# capsize run repro.yaml
target: redis/wait-fsync
workload: unordered-queue
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 14s
fault_duration: 7s
seed: 1
fail_fast: false
require: durable
runtime: containers
