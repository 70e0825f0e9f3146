# Repeat the operations and fault schedule of run 20270104T185007Z-orders-requests-4omh with:
# capsize run repro.yaml --allow-command
target: orders
calls:
- browse=GET /
- |
  order=POST /orders {"item": {value}}
compose:
- compose.yaml
connect:
- api:8080
members:
- api
- db:8080
checks:
  no order is stored twice:
    db: |-
      python3 /app/orders.py duplicates
  the orders are on the volume:
    db: |-
      test -s /data/orders
workload: requests
nodes: 1
concurrency: 18n
rate: 3
keys: 0
time_limit: 5m19s
op_timeout: 5s
seed: 1
fail_fast: false
require: browse survives db
runtime: virtual
tuning: journal=ordered
schedule:
- at: 0s
  for: 12.111s
  fault: pause:db
  seed: 8301082307532097718
  paced: true
- at: 5s
  for: 12.011s
  fault: pause:api
  seed: 1133448004688129539
  paced: true
- at: 10s
  for: 3s
  fault: kill:api
  seed: 8693711232833732626
  paced: true
- at: 15s
  for: 3s
  fault: kill:db
  seed: 4518215240968047692
  paced: true
- at: 20s
  for: 12.588s
  fault: kill:db
  seed: 3481112793127636486
  paced: true
- at: 25s
  for: 1s
  fault: kill:db
  seed: 4766070895120996127
  paced: true
- at: 28s
  for: 12.587s
  fault: unplug:db
  seed: 8353518632620529177
  optional: true
  paced: true
- at: 33s
  for: 12.295s
  fault: partition:db
  seed: 2550667698059780328
  paced: true
program: EJevUNyNEmIm5g7hWrW_/m-DNVsnN6xG4zDoCuKtQ/M175dZgpk_hdxl2e2D9y/Sh7USv5tQUD78_ZdWi8R+api=6d9f48aca94fc5818014ead8752415ee67475d8e47f32a363b796486cccc4155+db=6d9f48aca94fc5818014ead8752415ee67475d8e47f32a363b796486cccc4155
no_contract: false
