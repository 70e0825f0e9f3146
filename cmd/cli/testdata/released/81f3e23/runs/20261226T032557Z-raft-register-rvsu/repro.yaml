# The same calls and the same schedule as in 20261226T032557Z-raft-register-rvsu:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 60
keys: 2
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: local
schedule:
- at: 1.111353942s
  for: 736.910294ms
  fault: kill:leader
  seed: 8301082307532097718
- at: 2.525066223s
  when: 672ms after kill:leader ends
  for: 614.07278ms
  fault: kill:one
  seed: 1133448004688129539
