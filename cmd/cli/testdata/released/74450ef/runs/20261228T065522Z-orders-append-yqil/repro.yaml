# Repeat the operations and fault schedule of run 20261228T065522Z-orders-append-yqil with:
# capsize run repro.yaml --allow-command
target: orders
roles:
  db:
    run:
    - redis-server
    - --protected-mode
    - "no"
    - --appendonly
    - "yes"
    port: 6379
    nodes: 1
  app:
    run:
    - ./orders
    - -retry
    - '{db}:6379'
    speaks: http
    nodes: 2
workload: append
concurrency: '2'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 1s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  for: 954.255789ms
  fault: pause:db
  seed: 8301082307532097718
- at: 1.893799666s
  when: 91ms after pause:db ends
  for: 877.246829ms
  fault: pause:db
  seed: 1133448004688129539
no_contract: false
