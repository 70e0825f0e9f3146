compose: address.compose.yaml
calls:
  browse: GET /products
