# Redis requires a client certificate, which exists only in a volume and is new at each start.
services:
  certificates:
    image: capsize-standin/python
    entrypoint: [sh, -ec]
    command:
      - |
        openssl req -x509 -newkey ed25519 -nodes -subj /CN=redis -keyout /certs/key.pem -out /certs/cert.pem
        chmod 644 /certs/key.pem
    volumes: ["certs:/certs"]

  redis:
    image: capsize-standin/redis
    command: >
      redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always --port 0 --tls-port 6380
      --tls-cert-file /certs/cert.pem --tls-key-file /certs/key.pem --tls-ca-cert-file /certs/cert.pem
    volumes: ["certs:/certs:ro", /data]
    depends_on:
      certificates: {condition: service_completed_successfully}

volumes:
  certs:
