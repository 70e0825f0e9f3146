compose: resent.compose.yaml
calls:
  pay: 'POST /payments {"id": {value}}'
checks:
  no payment is booked twice:
    api: python3 /app/resent.py check
