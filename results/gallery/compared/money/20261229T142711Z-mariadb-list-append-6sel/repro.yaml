# Repeat the operations and fault schedule of run 20261229T142711Z-mariadb-list-append-6sel with:
# capsize run repro.yaml
target: mariadb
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
