# Repeat the operations and fault schedule of run 20261227T093124Z-postgres-sync-register-once-v6q4 with:
# capsize run repro.yaml
target: postgres/sync
workload: register-once
nodes: 3
concurrency: 2n
rate: 100
keys: 0
time_limit: 14s
op_timeout: 3s
seed: 1
fail_fast: false
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8301082307532097718
- at: 9.5s
  when: 621ms after unplug:all ends
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
