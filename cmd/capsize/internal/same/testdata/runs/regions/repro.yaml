# Repeat the operations and fault schedule of run 20270104T190629Z-raft-register-ckh6 with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
regions: 2+1:80ms
concurrency: 2n
rate: 20
keys: 0
time_limit: 12s
op_timeout: 5.8s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1.667030913s
  for: 1.908511578s
  fault: partition:mixed
  seed: 8301082307532097718
- at: 3.787599334s
  for: 1.754493659s
  fault: partition:mixed
  seed: 1133448004688129539
- at: 6.944533307s
  for: 1.697974353s
  fault: partition:mixed
  seed: 8693711232833732626
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R
