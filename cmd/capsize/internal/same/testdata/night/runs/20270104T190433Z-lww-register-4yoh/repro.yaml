# Repeat the operations and fault schedule of run 20270104T190433Z-lww-register-4yoh with:
# capsize run repro.yaml
target: lww
workload: register
nodes: 3
concurrency: 2n
rate: 15
keys: 0
time_limit: 6s
op_timeout: 5s
seed: 2
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.268062746s
  for: 1.293313774s
  fault: partition:mixed
  seed: 8385215701527044273
- at: 3.121294116s
  for: 751.689186ms
  fault: partition:mixed
  seed: 2022779597595086300
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
