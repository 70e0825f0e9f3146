# Repeat the operations and fault schedule of run 20261228T065519Z-raft-register-zife with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
regions: 1+1+1:20ms
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5.2s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 833.515456ms
  for: 954.255789ms
  fault: partition:region
  seed: 8301082307532097718
- at: 1.893799666s
  for: 877.246829ms
  fault: partition:region
  seed: 1133448004688129539
program: MDdnzLRWnUfCknyA6lev/Lpqwen3xxpqz9bmxyBbF/YauUjj27xcP0XVsGfIsC/zR4RPprHtMfhpZGYdav1
