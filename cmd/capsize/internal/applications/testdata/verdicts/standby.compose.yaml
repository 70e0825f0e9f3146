name: standby
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/standby.py api
    depends_on: {east: {condition: service_healthy}, west: {condition: service_healthy}}
    ports: ["8080"]
  east:
    extends: {file: base.yaml, service: redis}
  west:
    extends: {file: base.yaml, service: redis}
