# Repeat the operations and fault schedule of run 20270101T135925Z-raft-register-2nvb with:
# capsize run repro.yaml
target: raft
workload: register
nodes: 3
concurrency: '3'
rate: 30
keys: 1
time_limit: 5s
op_timeout: 1s
seed: 1
fail_fast: false
require: linearizable
runtime: virtual
schedule:
- at: 1.25s
  for: 2.5s
  fault: partition:one
  seed: 8301082307532097718
program: pHb3P3FBp877cmaD2Y0q/54QksbLkeiLqDzPj-k_R/qdUEtzTCpq2y3C2rz-Ai/gzsW44znAT-XGOl4408g
