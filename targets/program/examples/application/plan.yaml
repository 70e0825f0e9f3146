compose: compose.yaml
calls:
  browse: GET /products
  order: |
    POST /orders {"item": {value}}
    until GET /orders/{previous:.id} -> /shipped/
checks:
  no order ships twice:
    db: SELECT order_id FROM shipments GROUP BY 1 HAVING count(*) > 1
require: browse survives worker
