# Repeat the operations and fault schedule of run 20270104T190443Z-lww-register-once-c2qn with:
# capsize run repro.yaml
target: lww
workload: register-once
nodes: 3
concurrency: 3n
rate: 20
keys: 0
time_limit: 20s
op_timeout: 1s
seed: 1
fail_fast: false
readers: true
require: linearizable
runtime: virtual
schedule:
- at: 12s
  for: 8s
  fault: partition:one
  seed: 8301082307532097718
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
