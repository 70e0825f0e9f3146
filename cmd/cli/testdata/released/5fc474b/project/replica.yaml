services:
  replica:
    extends: {file: base.yaml, service: redis}
    command: redis-server --protected-mode no --dir /data --replicaof primary 6379
    volumes: ["replica:/data"]
    depends_on: [primary]

volumes:
  replica:
