# The same calls and the same schedule as in 20261226T032630Z-raft-register-tzwa:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 1
time_limit: 3s
op_timeout: 5s
seed: 2
fail_fast: false
runtime: virtual
schedule:
- at: 900ms
  for: 1.250931174s
  fault: partition:mixed
  seed: 8385215701527044273
program: kKWsahTyKbzWxY4xEfMW/yD6xkdcU-iXDlZumodgU/xXz7bdRREWrn0YqN_qjq/WCxnmI_Vh6K14hW3u6_J
