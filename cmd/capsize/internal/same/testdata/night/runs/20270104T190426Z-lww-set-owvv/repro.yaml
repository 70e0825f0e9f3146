# Repeat the operations and fault schedule of run 20270104T190426Z-lww-set-owvv with:
# capsize run repro.yaml
target: lww
workload: set
nodes: 3
concurrency: 2n
rate: 15
keys: 0
time_limit: 6s
op_timeout: 5s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.111353942s
  for: 1.052728992s
  fault: wipe:majority
  seed: 8301082307532097718
- at: 2.525066223s
  for: 877.246829ms
  fault: wipe:majority
  seed: 1133448004688129539
- at: 4.629688872s
  for: 770.311128ms
  fault: wipe:majority
  seed: 8693711232833732626
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
