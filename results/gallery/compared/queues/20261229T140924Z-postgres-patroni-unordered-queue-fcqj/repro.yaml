# Repeat the operations and fault schedule of run 20261229T140924Z-postgres-patroni-unordered-queue-fcqj with:
# capsize run repro.yaml
target: postgres/patroni
workload: unordered-queue
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 1m10s
fault_duration: 42.857142857s
seed: 2
fail_fast: false
require: durable
runtime: containers
