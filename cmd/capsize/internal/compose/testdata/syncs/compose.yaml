# Beside Redis, a loop appends to a file, runs $SYNC, and then counts that in a file which gets an fsync. The service
# says if it starts with fewer lines than it has counted.
services:
  store:
    build: .
    entrypoint: [sh, -c]
    command:
      - |
        cd /data && touch lines counted
        [ $$(wc -l <lines) -ge $$(wc -l <counted) ] || echo "lines are missing"
        while sleep 0.5; do echo >>lines; ${SYNC:-sync}; echo >>counted; sync counted; done &
        exec redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes: ["data:/data"]

volumes: {data: {}}
