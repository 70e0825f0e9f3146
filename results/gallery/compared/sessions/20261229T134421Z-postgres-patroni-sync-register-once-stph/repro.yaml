# Repeat the operations and fault schedule of run 20261229T134421Z-postgres-patroni-sync-register-once-stph with:
# capsize run repro.yaml
target: postgres/patroni-sync
workload: register-once
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 1m10s
fault_duration: 42.857142857s
seed: 1
fail_fast: false
require: read-your-writes,durable
runtime: containers
