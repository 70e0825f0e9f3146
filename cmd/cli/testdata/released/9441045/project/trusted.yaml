compose: compose.yaml
rate: 3
calls:
  browse: GET /
  order: |
    POST /orders {"item": {value}}
checks:
  no order is stored twice:
    db: python3 /app/orders.py duplicates
  the orders are on the volume:
    db: test -s /data/orders
require: browse survives db
