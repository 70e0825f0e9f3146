# A datastore, and no application.
services:
  primary:
    extends: {file: base.yaml, service: redis}
  replica:
    extends: {file: base.yaml, service: redis}
    command: redis-server --dir /data --appendonly yes --appendfsync always --protected-mode no --hz 1 --replicaof primary 6379
