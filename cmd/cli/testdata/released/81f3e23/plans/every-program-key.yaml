# Every key that describes a server program, except client, which replaces speaks.
target: store
run: [./server, "{name}", "{number}", "{ip}", "{all:{name}:6379}", "{others:{ip}}", "{data}", "{here}/server.conf"]
empty: echo empty > marker
formed: echo {others:{name}}
speaks: redis
port: 6380
login: user:password/0
promises: durable
env: [LOG_LEVEL=debug]
show: [.]
fault_duration: 500ms
