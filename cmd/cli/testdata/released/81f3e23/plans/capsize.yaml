# How capsize tests this project's server:
#   capsize run --allow-command        once
#   capsize nightly --allow-command    with many seeds
#
# Each node has a name (n1, n2, ...), ports and an empty disk of its own, and
# starts there. In a command, these stand for:
#   {name} {number} {ip}      this node
#   {all:TEXT} {others:TEXT}  TEXT for each node, with commas between
#   {data} {here}             the node's disk, and the folder where you are
#   {env:NAME}                a variable of yours, which no report will show

# The server. It stays in the foreground, and listens at 0.0.0.0.
run: ./server '{others:{name}:8080}'

# Before it starts on an empty disk.
# empty: initdb -D pg

# On n1 when all nodes listen, until it succeeds: what joins them.
# formed: admin join {others:{name}}

# Its protocol: redis, etcd, postgres or http. Or a client of your own, which
# capsize contract tests.
speaks: http
# client: python3 {here}/client.py
# port: 8080
# login: user:{env:PASSWORD}/database

# What it guarantees (capsize list guarantees). The default is the strongest.
# promises: linearizable

# Nodes get no other variables than these, and see nothing in /home but what
# is named in this file.
# env: [LOG_LEVEL=debug]
# show: [lib]

# The test (capsize list workloads, capsize list faults).
# nodes: 3
# workload: register
# nemesis: partition,pause,kill,unplug:all
# time_limit: 30s
