# Repeat the operations and fault schedule of run 20270104T190632Z-raft-log-fiqh with:
# capsize run repro.yaml
target: raft
workload: log
nodes: 3
concurrency: 6n
rate: 20
keys: 0
time_limit: 12s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1.667030913s
  for: 1.908511578s
  fault: slow:one
  seed: 8301082307532097718
- at: 3.787599334s
  for: 2.368566439s
  fault: partition:one-way
  seed: 1133448004688129539
- at: 6.419339822s
  for: 1.958074976s
  fault: slow:one
  seed: 8693711232833732626
- at: 8.966301352s
  for: 1.411660616s
  fault: partition:one-way
  seed: 4518215240968047692
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
