# The same calls and the same schedule as in 20261226T032505Z-kv-register-jrkw:
# capsize run repro.yaml
target: kv
run:
- ./kv
client:
- /usr/bin/python3
- '{here}/client.py'
promises: linearizable
workload: register
nodes: 1
concurrency: '3'
rate: 40
keys: 2
time_limit: 3s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: native
schedule:
- at: 833.515456ms
  for: 842.183193ms
  fault: pause:one
  seed: 8301082307532097718
- at: 1.893799666s
  when: 150ms after pause:one ends
  for: 701.797463ms
  fault: pause:one
  seed: 1133448004688129539
