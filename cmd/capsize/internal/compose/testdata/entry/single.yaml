# ROLE chooses the service.
services:
  web:
    extends: {file: base.yaml, service: python}
    command: python3 /app.py $ROLE
    environment: {SITE: "localhost:8000", WORK_SECONDS: "${WORK_SECONDS:-0}"}
    ports: ["8000:8080"]
  redis:
    extends: {file: base.yaml, service: redis}
