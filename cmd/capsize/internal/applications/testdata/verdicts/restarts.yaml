compose: restarts.compose.yaml
calls:
  order: |
    POST /orders {"id": {value}}
    until GET /orders/{previous:.id} -> .done
