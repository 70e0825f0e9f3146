name: once
x-python: &python
  image: capsize-standin/python
  volumes: ["./app:/app:ro"]

services:
  api: {<<: *python, command: python3 /app/fragile.py api, depends_on: [db], ports: ["8080"]}
  db: {<<: *python, command: python3 /app/fragile.py once, expose: [8080]}
