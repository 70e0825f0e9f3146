name: timer
services:
  api:
    extends: {file: base.yaml, service: python}
    command: python3 /app/timer.py api
    depends_on: {db: {condition: service_healthy}}
    ports: ["8080"]
    environment: {TIMER: "${TIMER:-104}"}
  db:
    extends: {file: base.yaml, service: redis}
