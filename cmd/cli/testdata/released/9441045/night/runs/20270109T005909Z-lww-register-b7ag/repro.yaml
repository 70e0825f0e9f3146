# Repeat the operations and fault schedule of run 20270109T005909Z-lww-register-b7ag with:
# capsize run repro.yaml
target: lww
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 4s
op_timeout: 5s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.111353942s
  for: 1.272341052s
  fault: partition:mixed
  seed: 8301082307532097718
- at: 2.525066223s
  for: 1.074933777s
  fault: partition:mixed
  seed: 1133448004688129539
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY
