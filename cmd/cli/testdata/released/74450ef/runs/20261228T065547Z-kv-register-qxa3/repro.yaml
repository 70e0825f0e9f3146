# Repeat the operations and fault schedule of run 20261228T065547Z-kv-register-qxa3 with:
# capsize run repro.yaml --allow-command
target: kv
run:
- ./kv
- '{others:{name}:8080}'
calls:
- read=GET /registers/{key}
- write=PUT /registers/{key} {value}
empty_if: '404'
workload: register
without:
- cas
nodes: 3
concurrency: '3'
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
  fault: partition:mixed
  seed: 8301082307532097718
- at: 1.893799666s
  when: 54ms after partition:mixed ends
  for: 877.246829ms
  fault: partition:mixed
  seed: 1133448004688129539
no_contract: false
