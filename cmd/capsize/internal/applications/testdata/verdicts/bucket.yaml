compose: bucket.compose.yaml
calls:
  browse: GET /products
