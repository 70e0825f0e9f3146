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
<<key "run" .Run "./server --peers {others:{name}:8080}">>

# Before it starts on an empty disk.
<<key "empty" .Empty "initdb -D pg">>

# On n1 when all nodes listen, until it succeeds: what joins them.
<<key "formed" .Formed "admin join {others:{name}}">>

# Its protocol: redis, etcd, postgres or http. Or a client of your own, which
# capsize contract tests.
<<key "speaks" .Speaks "http">>
<<key "client" .Client "python3 {here}/client.py">>
<<key "port" .Port "8080">>
<<key "login" .Login "user:{env:PASSWORD}/database">>

# The signal that shuts it down cleanly, which the stop fault sends.
<<key "stop_signal" .StopSignal "SIGTERM">>

# What it guarantees (capsize list guarantees). The default is the strongest.
<<key "promises" .Promises "linearizable">>

# Nodes get no other variables than these, and see nothing in /home but what
# is named in this file.
<<key "env" .Env "[LOG_LEVEL=debug]">>
<<key "show" .Show "[lib]">>

# The test (capsize list workloads, capsize list faults).
# nodes: 3
# workload: register
# nemesis: partition,pause,kill,unplug:all
# time_limit: 30s
