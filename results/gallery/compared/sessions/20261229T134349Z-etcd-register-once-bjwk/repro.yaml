# Repeat the operations and fault schedule of run 20261229T134349Z-etcd-register-once-bjwk with:
# capsize run repro.yaml
target: etcd
workload: register-once
nemesis: none
nodes: 3
concurrency: 8n
rate: 0
keys: 0
time_limit: 5s
op_timeout: 1s
seed: 1
fail_fast: false
require: read-your-writes,durable
runtime: containers
