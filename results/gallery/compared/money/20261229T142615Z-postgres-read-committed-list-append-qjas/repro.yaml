# Repeat the operations and fault schedule of run 20261229T142615Z-postgres-read-committed-list-append-qjas with:
# capsize run repro.yaml
target: postgres/read-committed
workload: list-append
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
seed: 1
fail_fast: false
require: snapshot-isolation,durable
runtime: containers
