compose: once.compose.yaml
rate: 3
calls:
  browse: GET /
