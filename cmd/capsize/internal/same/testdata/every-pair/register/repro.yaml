# Repeat the operations and fault schedule of run 20270104T190640Z-raft-register-j6lp with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: 2n
rate: 20
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 833.515456ms
  for: 736.910294ms
  fault: kill:one
  seed: 8301082307532097718
- at: 1.893799666s
  for: 831.288904ms
  fault: partition:one
  seed: 1133448004688129539
- at: 3.20966991s
  for: 390.33009ms
  fault: kill:one
  seed: 8693711232833732626
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
