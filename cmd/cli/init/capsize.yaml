# This file tells capsize how to test this project's server.
#   capsize run --allow-command        run one test
#   capsize nightly --allow-command    run the test with many seeds
#
# Each node has its own name (n1, n2, ...), its own ports, and an empty data
# directory, which is also its working directory. Commands can use these
# placeholders:
#   {name} {number} {ip}  the node's name, number and IP address
#   {all:TEXT}            TEXT expanded for every node, comma-separated
#   {others:TEXT}         TEXT expanded for every other node, comma-separated
#   {data}                the node's data directory
#   {here}                the directory in which you run capsize
#   {env:NAME}            an environment variable, which is redacted in reports

# The command that starts the server. The server must stay in the foreground
# and listen on 0.0.0.0. If the command is "go run PACKAGE ...", capsize builds
# the server, and can also simulate it (--runtime virtual).
<<key "run" .Run "./server --peers {others:{name}:8080}">>

# A command that initializes an empty data directory before the server starts.
<<key "empty" .Empty "initdb -D pg">>

# A command that joins the nodes into a cluster. It runs on n1 once all nodes
# are listening, and is retried until it succeeds.
<<key "formed" .Formed "admin join {others:{name}}">>

# The server's protocol: redis, etcd, postgres, http or maelstrom. For any other
# protocol, provide your own client, and test that client with capsize contract.
<<key "speaks" .Speaks "http">>
<<key "client" .Client "python3 {here}/client.py">>
<<key "port" .Port "8080">>
<<key "login" .Login "user:{env:PASSWORD}/database">>

# The signal that the stop fault sends to shut the server down cleanly.
<<key "stop_signal" .StopSignal "SIGTERM">>

# The guarantees that the server promises (see capsize list guarantees). By
# default, capsize assumes the strongest guarantee.
<<key "promises" .Promises "linearizable">>

# Nodes receive only the environment variables listed in env. Files under /home
# are hidden from nodes unless this file names them, for example in show.
<<key "env" .Env "[LOG_LEVEL=debug]">>
<<key "show" .Show "[lib]">>

# Test parameters (see capsize list workloads and capsize list faults).
# nodes: 3
# workload: register
# nemesis: partition,pause,kill,unplug:all
# time_limit: 30s
