services:
  redis:
    image: capsize-standin/redis
    restart: unless-stopped
    expose: [6379]
