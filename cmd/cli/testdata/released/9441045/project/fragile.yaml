compose: fragile.compose.yaml
rate: 3
calls:
  browse: GET /
