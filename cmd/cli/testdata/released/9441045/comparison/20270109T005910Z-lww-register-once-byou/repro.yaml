# Repeat the operations and fault schedule of run 20270109T005910Z-lww-register-once-byou with:
# capsize run repro.yaml
target: lww
workload: register-once
nodes: 3
concurrency: '3'
rate: 20
keys: 1
time_limit: 6s
op_timeout: 1s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.5s
  for: 3s
  fault: partition:one
  seed: 8301082307532097718
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY
