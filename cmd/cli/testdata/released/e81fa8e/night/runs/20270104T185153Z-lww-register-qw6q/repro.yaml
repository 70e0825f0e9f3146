# Repeat the operations and fault schedule of run 20270104T185153Z-lww-register-qw6q with:
# capsize run repro.yaml
target: lww
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 2
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.2s
  for: 2.4s
  fault: partition:mixed
  seed: 8385215701527044273
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
