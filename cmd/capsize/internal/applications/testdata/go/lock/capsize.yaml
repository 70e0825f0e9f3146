compose: compose.yaml
calls:
  set.add: 'POST /carts/{key} {"item": {value}}'
  read: GET /carts/{key} -> .items
