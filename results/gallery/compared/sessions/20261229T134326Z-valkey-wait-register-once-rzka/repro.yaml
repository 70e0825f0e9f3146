# Repeat the operations and fault schedule of run 20261229T134326Z-valkey-wait-register-once-rzka with:
# capsize run repro.yaml
target: valkey/wait
workload: register-once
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
require: read-your-writes,durable
runtime: containers
