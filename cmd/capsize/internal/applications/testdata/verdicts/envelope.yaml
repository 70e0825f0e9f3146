compose: envelope.compose.yaml
calls:
  browse: GET /products
