# Repeat the operations and fault schedule of run 20270104T185143Z-orders-requests-e5mu with:
# capsize run repro.yaml --allow-command
target: orders
calls:
- home=GET /
compose:
- compose.yaml
connect:
- api:8080
members:
- api
- db:8080
workload: requests
nodes: 1
concurrency: 29n
rate: 5
keys: 0
time_limit: 10s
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
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R+api=6d9f48aca94fc5818014ead8752415ee67475d8e47f32a363b796486cccc4155+db=6d9f48aca94fc5818014ead8752415ee67475d8e47f32a363b796486cccc4155
no_contract: false
