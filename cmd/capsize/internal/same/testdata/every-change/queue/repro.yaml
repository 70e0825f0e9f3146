# Repeat the operations and fault schedule of run 20270104T191855Z-raft-unordered-queue-3y3a with:
# capsize run repro.yaml
target: raft
workload: unordered-queue
nodes: 3
concurrency: 2n
rate: 8
keys: 0
time_limit: 5s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1.111353942s
  for: 1.052728992s
  fault: pause:one
  seed: 8301082307532097718
- at: 2.525066223s
  for: 1.187555576s
  fault: kill:leader
  seed: 1133448004688129539
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
