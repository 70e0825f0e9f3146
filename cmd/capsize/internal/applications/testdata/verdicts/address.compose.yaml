name: address
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/address.py api
    depends_on: {db: {condition: service_healthy}}
    ports: ["8080"]
  db:
    extends: {file: base.yaml, service: redis}
