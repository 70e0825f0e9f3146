# Repeat the operations and fault schedule of run 20270101T135851Z-sessions-set-wux2 with:
# capsize run repro.yaml --allow-command
target: sessions
speaks: redis
failover: 2s
compose:
- compose.yaml
omit:
- dashboard
connect:
- primary:6379
- replica:6379
members:
- primary
- replica
workload: set
nodes: 2
concurrency: '2'
rate: 20
keys: 0
time_limit: 6s
op_timeout: 1s
seed: 1
fail_fast: false
runtime: virtual
env:
- REGION=east
schedule:
- at: 1.8s
  for: 3.158186975s
  fault: kill:primary
  seed: 8301082307532097718
program: pHb3P3FBp877cmaD2Y0q/54QksbLkeiLqDzPj-k_R/qdUEtzTCpq2y3C2rz-Ai/gzsW44znAT-XGOl4408g+primary=eb7ddb8ec95ea63f7c58f098ad6ae4e3bb888b4f2cba16a97222dc502334e3a0+replica=eb7ddb8ec95ea63f7c58f098ad6ae4e3bb888b4f2cba16a97222dc502334e3a0
no_contract: false
