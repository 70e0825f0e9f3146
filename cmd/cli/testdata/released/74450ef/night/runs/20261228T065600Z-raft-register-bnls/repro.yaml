# Repeat the operations and fault schedule of run 20261228T065600Z-raft-register-bnls with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 3s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 900ms
  for: 1.8s
  fault: partition:mixed
  seed: 8301082307532097718
program: MDdnzLRWnUfCknyA6lev/Lpqwen3xxpqz9bmxyBbF/YauUjj27xcP0XVsGfIsC/zR4RPprHtMfhpZGYdav1
