name: frozen
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/frozen.py api
    depends_on: {db: {condition: service_healthy}}
    ports: ["8080"]
  worker:
    extends: {file: base.yaml, service: python}
    command: python3 /app/frozen.py worker
    depends_on: {db: {condition: service_healthy}}
  db:
    extends: {file: base.yaml, service: redis}
