# Repeat the operations and fault schedule of run 20270104T185134Z-raft-register-dvv2 with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 5
keys: 1
time_limit: 4m50s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 0s
  for: 1s
  fault: kill:all
  seed: 8301082307532097718
  paced: true
- at: 3s
  for: 6s
  fault: partition:leader-or-one
  seed: 1133448004688129539
  paced: true
- at: 8s
  for: 1s
  fault: kill:leader-or-one
  seed: 8693711232833732626
  paced: true
- at: 11s
  for: 6s
  fault: kill:leader-or-one
  seed: 4518215240968047692
  paced: true
- at: 16s
  for: 6s
  fault: pause:leader-or-one
  seed: 3481112793127636486
  paced: true
- at: 21s
  for: 6s
  fault: partition:one
  seed: 4766070895120996127
  paced: true
- at: 26s
  for: 6s
  fault: partition:leader-or-one
  seed: 8353518632620529177
  paced: true
- at: 31s
  for: 6s
  fault: partition:leader-or-one
  seed: 2550667698059780328
  paced: true
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
