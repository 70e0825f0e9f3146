# Repeat the operations and fault schedule of run 20270104T190638Z-raft-register-4nps with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: 2n
rate: 10
keys: 0
time_limit: 20s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 5.55676971s
  for: 6.31637395s
  fault: partition:leader
  seed: 8301082307532097718
- at: 12.625331115s
  for: 5.263480977s
  fault: partition:leader
  seed: 1133448004688129539
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
