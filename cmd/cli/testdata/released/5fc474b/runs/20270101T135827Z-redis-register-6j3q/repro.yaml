# Repeat the operations and fault schedule of run 20270101T135827Z-redis-register-6j3q with:
# capsize run repro.yaml --allow-command
target: redis
run:
- redis-server
- --protected-mode
- 'no'
speaks: redis
workload: register
nodes: 1
concurrency: '2'
rate: 30
keys: 1
time_limit: 5s
op_timeout: 1s
seed: 1
fail_fast: false
runtime: containers
image: capsize-standin/redis
schedule:
- at: 1.5s
  for: 3s
  fault: pause:leader
  seed: 8301082307532097718
no_contract: false
