compose: impatient.compose.yaml
calls:
  browse: GET /products
