# Repeat the operations and fault schedule of run 20270109T005907Z-once-requests-go5d with:
# capsize run repro.yaml --allow-command
target: once
calls:
- browse=GET /
compose:
- once.compose.yaml
connect:
- api:8080
members:
- api
- db:8080
workload: requests
nodes: 1
concurrency: 18n
rate: 3
keys: 0
time_limit: 20s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
tuning: journal=ordered
schedule:
- at: 2.778384855s
  for: 3.158186975s
  fault: kill:db
  seed: 8301082307532097718
- at: 6.312665557s
  for: 2.631740488s
  fault: kill:db
  seed: 1133448004688129539
- at: 11.574222178s
  for: 2.54696153s
  fault: kill:db
  seed: 8693711232833732626
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY+api=f69655a59a7d3efdf68ae036fec80b72c864122cc7bbe96dcbe7a8f5860c103b+db=f69655a59a7d3efdf68ae036fec80b72c864122cc7bbe96dcbe7a8f5860c103b
no_contract: false
