name: orders
x-python: &python
  image: capsize-standin/python
  volumes: ["./app:/app:ro"]
  restart: unless-stopped

services:
  api:
    <<: *python
    command: python3 /app/orders.py api
    depends_on: [db]
    ports: ["8080"]
  db:
    <<: *python
    command: python3 /app/orders.py db
    volumes: ["./app:/app:ro", "orders:/data"]
    expose: [8080]

volumes:
  orders:
