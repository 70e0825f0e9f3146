# Repeat the operations and fault schedule of run 20270104T185141Z-raft-register-qeks with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 8s
op_timeout: 1s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 2s
  for: 4s
  fault: partition:one
  seed: 8301082307532097718
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
