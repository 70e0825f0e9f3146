# Repeat the operations and fault schedule of run 20270101T135901Z-lww-register-c5uk with:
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
- at: 1.2s
  for: 2.4s
  fault: partition:mixed
  seed: 8301082307532097718
program: pHb3P3FBp877cmaD2Y0q/54QksbLkeiLqDzPj-k_R/qdUEtzTCpq2y3C2rz-Ai/gzsW44znAT-XGOl4408g
