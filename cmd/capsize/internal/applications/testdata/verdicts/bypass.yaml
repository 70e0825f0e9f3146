compose: bypass.compose.yaml
calls:
  browse: GET /products
