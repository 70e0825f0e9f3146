services:
  api:
    image: capsize-standin/python
    command: python3 /app/api.py --admin-password MADEUP2argument
    volumes: ["./app:/app:ro"]
    ports: ["8080:8080"]
    depends_on: [redis]
    environment:
      CACHE: ${CACHE}
      ConnectionStrings__Main: Host=db;Username=app;Password=MADEUP3adonet
      JDBC_URL: jdbc:postgresql://db/shop?user=app&password=MADEUP4jdbc
      SENTRY_DSN: https://MADEUP5dsnkey@errors.invalid/1
      ALERT_WEBHOOK_URL: https://chat.invalid/hooks/MADEUP6hook
      DB_PASSWORD: MADEUP7control
  redis:
    image: capsize-standin/redis
    command: redis-server --requirepass ${CACHE}
