# Repeat the operations and fault schedule of run 20261228T065518Z-raft-register-ob3o with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 2
fail_fast: false
runtime: virtual
schedule:
- at: 951.04706ms
  for: 1.250931174s
  fault: wipe:all
  seed: 8385215701527044273
- at: 2.340970587s
  for: 751.689186ms
  fault: wipe:all
  seed: 2022779597595086300
program: MDdnzLRWnUfCknyA6lev/Lpqwen3xxpqz9bmxyBbF/YauUjj27xcP0XVsGfIsC/zR4RPprHtMfhpZGYdav1
