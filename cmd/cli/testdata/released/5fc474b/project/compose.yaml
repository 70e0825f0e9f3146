name: sessions
include: [replica.yaml]

services:
  primary:
    extends: {file: base.yaml, service: redis}
    command: redis-server --protected-mode no --dir /data --appendonly yes --appendfsync ${FSYNC} --repl-diskless-sync-delay 0
    env_file: primary.env
    volumes: ["primary:/data"]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 1s}
  dashboard:
    image: example/dashboard

volumes:
  primary:
