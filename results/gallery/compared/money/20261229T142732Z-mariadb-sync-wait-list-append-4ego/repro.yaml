# Repeat the operations and fault schedule of run 20261229T142732Z-mariadb-sync-wait-list-append-4ego with:
# capsize run repro.yaml
target: mariadb/sync-wait
workload: list-append
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
interval: 20s
fault_duration: 10s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
