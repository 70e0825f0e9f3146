compose: compose.yaml
calls:
  visit: POST /visits
