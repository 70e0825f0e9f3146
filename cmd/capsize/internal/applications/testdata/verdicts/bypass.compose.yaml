name: bypass
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/bypass.py api
    depends_on: {db: {condition: service_healthy}, cache: {condition: service_healthy}}
    ports: ["8080"]
    environment: {COOLDOWN: "${COOLDOWN:-inf}"}
  db:
    extends: {file: base.yaml, service: redis}
  cache:
    extends: {file: base.yaml, service: redis}
