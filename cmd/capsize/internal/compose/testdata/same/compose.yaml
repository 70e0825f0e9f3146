# Each service checks something that Compose guarantees, and fails if it does not hold. The server starts only if all of them succeed.
name: same

x-python: &python
  image: capsize-standin/python
  networks: [back]

services:
  prepare:
    <<: *python
    command: [sh, -c, "sleep 1 && echo prepared >/shared/note && echo changed >/output/note.txt"]
    volumes: ["shared:/shared", "./output:/output"]

  # It fails at first, and becomes healthy only after its restart policy has started it again.
  web:
    <<: *python
    command: [sh, -c, "[ -e /tried ] || { : >/tried; exit 1; }; exec python3 -m http.server 8000"]
    restart: on-failure
    container_name: web-container
    hostname: web-host
    healthcheck: {test: [CMD-SHELL, "grep -q ':1F40 ' /proc/net/tcp"], interval: 500ms, retries: 100}
    networks:
      back: {aliases: [web-alias], ipv4_address: 10.231.77.2}
      front:

  hidden:
    <<: *python
    command: "true"
    networks: [front]

  check:
    <<: *python
    entrypoint: /check.py
    user: store
    working_dir: /tmp
    environment: [HOST_PORT, ONE_USER]
    volumes: ["./check.py:/check.py:ro", "./conf:/conf:ro", "shared:/shared:ro", "./output:/output:ro"]
    secrets: [token]
    depends_on:
      prepare: {condition: service_completed_successfully}
      web: {condition: service_healthy}

  redis:
    build:
      context: .
      dockerfile_inline: |
        FROM capsize-standin/redis
        VOLUME /var/lib/store
        CMD ["redis-server", "--port", "7000", "--protected-mode", "no", "--dir", "/var/lib/store", "--appendonly", "yes", "--appendfsync", "no"]
    restart: always
    networks: [back]
    depends_on:
      check: {condition: service_completed_successfully}

volumes:
  shared:

secrets:
  token: {file: conf/settings.conf}

networks:
  back: {ipam: {config: [{subnet: 10.231.77.0/24}]}}
  front:
