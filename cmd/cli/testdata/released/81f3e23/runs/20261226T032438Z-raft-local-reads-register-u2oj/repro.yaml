# The same calls and the same schedule as in 20261226T032438Z-raft-local-reads-register-u2oj:
# capsize run repro.yaml
target: raft/local-reads
workload: register
nodes: 3
concurrency: '3'
rate: 40
keys: 2
time_limit: 3s
op_timeout: 5s
seed: 1
fail_fast: false
runtime: virtual
env:
- GREETING=hello
schedule:
- at: 833.515456ms
  for: 842.183193ms
  fault: partition:leader
  seed: 8301082307532097718
- at: 1.893799666s
  for: 701.797463ms
  fault: partition:leader
  seed: 1133448004688129539
program: kKWsahTyKbzWxY4xEfMW/yD6xkdcU-iXDlZumodgU/xXz7bdRREWrn0YqN_qjq/WCxnmI_Vh6K14hW3u6_J
