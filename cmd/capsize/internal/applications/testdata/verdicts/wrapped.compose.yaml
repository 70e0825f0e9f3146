name: wrapped
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/wrapped.py api
    depends_on: {db: {condition: service_healthy}}
    ports: ["8080"]
  results:
    extends: {file: base.yaml, service: python}
    command: python3 /app/wrapped.py results
    expose: ["8080"]
    depends_on: {db: {condition: service_healthy}}
  db:
    extends: {file: base.yaml, service: redis}
