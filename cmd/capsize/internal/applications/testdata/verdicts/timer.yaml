compose: timer.compose.yaml
calls:
  browse: GET /products
