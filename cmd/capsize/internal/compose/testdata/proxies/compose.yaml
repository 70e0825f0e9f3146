# Two replicas of an application, behind the proxy that a profile selects. Both proxies find the replicas through DNS.
services:
  nginx:
    profiles: [nginx]
    image: capsize-standin/nginx
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [app]
  haproxy:
    profiles: [haproxy]
    image: capsize-standin/haproxy
    ports: ["8080:80"]
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    depends_on: [app]
  app:
    image: capsize-standin/python
    command: python3 /app.py
    environment: {CACHE: "${CACHE:-no}"}
    scale: 2
    volumes: ["./app.py:/app.py:ro"]
    depends_on: [redis]
  redis:
    image: capsize-standin/redis
    command: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
    volumes: [/data]
