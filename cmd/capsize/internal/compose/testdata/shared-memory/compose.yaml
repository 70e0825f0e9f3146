# The server starts only if /dev/shm is empty, and logs how many bytes fit there.
services:
  redis:
    build:
      dockerfile_inline: |
        FROM capsize-standin/python
        COPY --from=capsize-standin/redis /usr /usr
    shm_size: 1m
    volumes: [/data]
    entrypoint: [sh, -c]
    command:
      - |
        [ -e /dev/shm/filler ] && exit 1
        head -c 2000000 /dev/zero >/dev/shm/filler
        echo fits $$(wc -c </dev/shm/filler)
        redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
