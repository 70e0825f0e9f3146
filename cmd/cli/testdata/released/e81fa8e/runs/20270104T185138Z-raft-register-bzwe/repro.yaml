# Repeat the operations and fault schedule of run 20270104T185138Z-raft-register-bzwe with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 10
keys: 1
time_limit: 30s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1s
  for: 10s
  fault: partition:leader
  seed: 8301082307532097718
  paced: true
- at: 5s
  for: 1s
  fault: unplug:all
  seed: 1133448004688129539
  optional: true
  paced: true
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
