# The same calls and the same schedule as in 20261226T032500Z-kv-register-d35f:
# capsize run repro.yaml
target: kv
run:
- ./kv
- '{others:{name}:8080}'
speaks: http
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 2
time_limit: 3s
op_timeout: 1s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  for: 842.183193ms
  fault: partition:one
  seed: 8301082307532097718
- at: 1.893799666s
  when: 116ms after partition:one ends
  for: 701.797463ms
  fault: partition:one
  seed: 1133448004688129539
