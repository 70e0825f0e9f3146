# The same calls and the same schedule as in 20261226T032630Z-raft-register-rpy2:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 3s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 833.515456ms
  for: 954.255789ms
  fault: partition:mixed
  seed: 8301082307532097718
- at: 1.893799666s
  for: 806.200334ms
  fault: partition:mixed
  seed: 1133448004688129539
program: kKWsahTyKbzWxY4xEfMW/yD6xkdcU-iXDlZumodgU/xXz7bdRREWrn0YqN_qjq/WCxnmI_Vh6K14hW3u6_J
