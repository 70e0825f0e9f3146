compose: wrapped.compose.yaml
connect: [api]
calls:
  browse: GET /products
