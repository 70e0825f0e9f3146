compose: truncated.compose.yaml
calls:
  copy: 'POST /copies {"id": {value}}'
checks:
  every copy is complete:
    api: python3 /app/truncated.py check
