# nginx in front of an application on two networks. UPSTREAM=literal makes nginx resolve the application's name only once.
services:
  nginx:
    image: capsize-standin/nginx
    ports: ["8080:80"]
    volumes: ["./${UPSTREAM:-variable}.conf:/etc/nginx/conf.d/default.conf:ro"]
    networks: [front]
    depends_on: [app]
  app:
    image: capsize-standin/python
    command: python3 -u /app.py
    read_only: true
    volumes: ["./app.py:/app.py:ro"]
    networks: [front, back]
    depends_on: [redis]
  redis:
    image: capsize-standin/redis
    hostname: store
    command: redis-server --bind store --dir /data --protected-mode no --appendonly yes --appendfsync always
    volumes: [/data]
    networks: [back]
networks: {front: {}, back: {}}
