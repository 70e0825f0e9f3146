# Repeat the operations and fault schedule of run 20261228T065526Z-redis-appendfsync-always-set-wk3c with:
# capsize run repro.yaml
target: redis,appendfsync=always
workload: set
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  when: 809ms after leader changes
  for: 954.255789ms
  fault: kill:leader
  seed: 8301082307532097718
- at: 1.893799666s
  when: 70ms after kill:leader ends
  for: 877.246829ms
  fault: kill:one
  seed: 1133448004688129539
