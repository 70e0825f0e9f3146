compose: standby.compose.yaml
calls:
  browse: GET /products
