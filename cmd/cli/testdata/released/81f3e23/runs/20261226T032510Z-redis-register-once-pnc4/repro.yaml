# The same calls and the same schedule as in 20261226T032510Z-redis-register-once-pnc4:
# capsize run repro.yaml
target: redis
workload: register-once
nodes: 3
concurrency: '3'
rate: 40
keys: 2
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  when: 809ms after leader changes
  for: 842.183193ms
  fault: unplug:all
  seed: 8301082307532097718
- at: 1.893799666s
  when: 99ms after unplug:all ends
  for: 701.797463ms
  fault: unplug:all
  seed: 1133448004688129539
