# Keys that capsize honours in no runtime.
services:
  cache:
    image: capsize-standin/redis
    command: redis-server --protected-mode no
    mac_address: "02:42:ac:11:00:02"
    oom_kill_disable: true
    external_links: [legacy]
    blkio_config: {weight: 300}
    storage_opt: {size: 1G}
    cgroup_parent: caches
    runtime: other
    cgroup: private
    sysctls: {vm.overcommit_memory: 1}
    networks: {default: {interface_name: eth7}}
    volumes:
      - {type: bind, source: ./absent, target: /absent, bind: {create_host_path: false}}
      - {type: tmpfs, target: /frozen, read_only: true}
      - a:/letter
    pre_start: [{command: "true", privileged: true}]
    post_start: [{command: "true", privileged: true}]
jobs:
  backup: {image: capsize-standin/redis, triggers: {schedule: ["0 3 * * *"]}}
