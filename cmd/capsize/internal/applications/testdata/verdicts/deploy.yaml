compose: deploy.compose.yaml
calls:
  order: 'POST /orders {"id": {value}}'
checks:
  every accepted order ships:
    api: echo {acknowledged:order} | python3 /app/deploy.py check
