compose: frozen.compose.yaml
calls:
  job: |
    PUT /jobs/{value}
    until GET /jobs/{value} -> /true/
