# The keys that every runtime honours. The conformance test mounts /probe.
services:
  store:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --save ""
    networks: [back]

  setup:
    build: {context: ., args: {FLAVOUR: plain}, tags: [capsize-test-keys/base]}
    entrypoint: [sh, -ec]
    command: ["/probe/probe; echo prepared >/shared/note; chown store /shared/note; chmod 640 /shared/note"]
    volumes: ["shared:/shared", "./missing:/created"]
    networks: [back]

  web:
    image: capsize-test-keys/base:latest
    pull_policy: never
    command: [sh, -c, "/probe/probe; exec python3 -m http.server"]
    stop_signal: SIGINT
    user: store
    group_add: ["4000"]
    working_dir: /tmp
    read_only: true
    env_file: web.env
    environment: {OVERRIDDEN: service, EMPTY: "", UNSET_ANYWHERE: null}
    container_name: capsize-test-web
    hostname: web-host
    domainname: shop.test
    dns_search: [shop.test]
    dns_opt: ["attempts:1"]
    shm_size: 16m
    extra_hosts: ["legacy:192.0.2.7"]
    links: ["store:cache"]
    tmpfs: [/scratch]
    volumes: ["shared:/shared:ro", "./conf:/conf"]
    secrets: [{source: token, target: renamed}]
    depends_on: {setup: {condition: service_completed_successfully}}
    networks:
      back: {aliases: [web-alias], ipv4_address: 10.231.78.9}
      front:

  worker:
    image: capsize-standin/redis
    command: redis-server --protected-mode no --save ""
    deploy: {replicas: 2}
    links: ["web:cache"] # the name means another service than in "web"
    configs: [{source: inline, target: /etc/inline.conf, uid: "999", gid: "999", mode: 0o440}]
    networks: {front: {aliases: [pool.shop.test]}}

volumes: {shared: {}}
secrets: {token: {file: token.txt}}
configs: {inline: {content: "mode fast"}}

networks:
  back: {ipam: {config: [{subnet: 10.231.78.0/24, gateway: 10.231.78.1, ip_range: 10.231.78.128/25}]}}
  front: {name: capsize-test-front}
