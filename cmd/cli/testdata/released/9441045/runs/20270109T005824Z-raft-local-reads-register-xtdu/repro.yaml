# Repeat the operations and fault schedule of run 20270109T005824Z-raft-local-reads-register-xtdu with:
# capsize run repro.yaml
target: raft/local-reads
workload: register
nodes: 3
concurrency: '3'
rate: 20
keys: 1
time_limit: 6s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 1.667030913s
  for: 1.908511578s
  fault: partition:leader
  seed: 8301082307532097718
- at: 3.787599334s
  for: 1.612400666s
  fault: partition:leader
  seed: 1133448004688129539
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY
