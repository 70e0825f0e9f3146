# Repeat the operations and fault schedule of run 20261229T134134Z-valkey-wait-register-once-22i5 with:
# capsize run repro.yaml
target: valkey/wait
workload: register-once
nodes: 3
concurrency: 2n
rate: 200
keys: 0
time_limit: 15s
op_timeout: 3s
seed: 1
fail_fast: false
require: read-your-writes,durable
runtime: containers
schedule:
- at: 4s
  for: 1s
  fault: unplug:all
  seed: 8301082307532097718
- at: 10s
  when: 823ms after unplug:all ends
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
