# Repeat the operations and fault schedule of run 20261230T112932Z-redis-server-register-4gd3 with:
# capsize run repro.yaml --allow-command
target: redis-server
run:
- redis-server
- --protected-mode
- 'no'
speaks: redis
port: 7000
workload: register
nemesis: pause,kill
nodes: 1
concurrency: '6'
rate: 0
keys: 0
time_limit: 30s
op_timeout: 1s
seed: 1
fail_fast: false
runtime: native
start_timeout: 3s
no_contract: false
