# Repeat the operations and fault schedule of run 20270109T005910Z-lww-register-fz4z with:
# capsize run repro.yaml
target: lww
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 2
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.2s
  for: 1.667908233s
  fault: partition:mixed
  seed: 8385215701527044273
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY
