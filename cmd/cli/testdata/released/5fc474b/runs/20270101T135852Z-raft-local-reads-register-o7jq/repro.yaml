# Repeat the operations and fault schedule of run 20270101T135852Z-raft-local-reads-register-o7jq with:
# capsize run repro.yaml
target: raft/local-reads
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
- at: 900ms
  for: 1.8s
  fault: partition:mixed
  seed: 8301082307532097718
program: pHb3P3FBp877cmaD2Y0q/54QksbLkeiLqDzPj-k_R/qdUEtzTCpq2y3C2rz-Ai/gzsW44znAT-XGOl4408g
