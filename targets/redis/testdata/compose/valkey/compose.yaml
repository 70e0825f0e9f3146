# One Valkey server with a password and an append-only file.
# It is safe by default. With APPENDFSYNC=no, it loses acknowledged writes under --nemesis unplug:all.
services:
  valkey:
    image: capsize-standin/valkey
    command: >-
      valkey-server --dir /data --requirepass ${VALKEY_PASSWORD:-example-password}
      --appendonly yes --appendfsync ${APPENDFSYNC:-always}
    environment:
      VALKEY_PASSWORD: ${VALKEY_PASSWORD:-example-password}
    volumes: ["data:/data"]

volumes: {data: {}}

networks: {default: {internal: true}}
