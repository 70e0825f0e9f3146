# Each step adds a line to a journal, which "last" reports whenever it starts. The earlier steps are slow, so a missing wait changes the order.
x-server: &server
  image: capsize-standin/python
  stop_signal: SIGINT
  volumes: ["journal:/journal"]

services:
  store:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --save ""
    volumes: ["journal:/journal"]
    environment: {ORIGIN: service}
    pre_start:
      - image: capsize-standin/python
        command: [sh, -c, "sleep 0.5; echo pre_start of $$ORIGIN >>/journal/steps; chmod -R a+rwX /journal"]
      - image: capsize-standin/python
        command: [sh, -c, "echo pre_start of $$ORIGIN as $$(id -un) in $$PWD >>/journal/steps"]
        user: store
        working_dir: /tmp
        environment: {ORIGIN: hook}

  first:
    <<: *server
    command: [sh, -c, "sleep 1; echo first >>/journal/steps; : >/scratch/up; exec python3 -m http.server"]
    tmpfs: [/scratch]
    healthcheck: {test: [CMD, test, -e, /scratch/up], interval: 500ms, retries: 200}
    depends_on: [store]

  hooked:
    <<: *server
    command: python3 -m http.server
    environment: {KEPT: service, ORIGIN: service}
    depends_on: {first: {condition: service_healthy}}
    post_start:
      - command: [sh, -c, "echo post_start of $$KEPT and $$ORIGIN in $$PWD >>/journal/steps; : >/journal/owned"]
        user: store
        working_dir: /usr
        environment: {ORIGIN: hook}
      - command: [sh, -c, "sleep 1; echo post_start after $$(cat /tmp/stopped) >>/journal/steps"]
    pre_stop:
      - command: [sh, -c, "echo pre_stop >/tmp/stopped"]

  last:
    <<: *server
    command: [sh, -c, "echo last >>/journal/steps; /probe/probe; : >/scratch/reported; exec python3 -m http.server"]
    tmpfs: [/scratch]
    post_start:
      - command: [sh, -c, "until [ -e /scratch/reported ]; do sleep 0.1; done; echo reported"]
    depends_on: [hooked]

volumes: {journal: {}}
