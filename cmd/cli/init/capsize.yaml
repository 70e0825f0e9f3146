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
#   {all-spaced:TEXT}     like {all:TEXT}, but as separate arguments
#   {others-spaced:TEXT}  like {others:TEXT}, but as separate arguments
#   {founder:TEXT}        TEXT on n1, and nothing on the other nodes
#   {joiners:TEXT}        TEXT on every node but n1. With either of these two,
#                         the nodes first start one after another.
#   {data}                the node's data directory
#   {here}                the directory in which you run capsize
#   {env:NAME}            an environment variable, which is redacted in reports

# A shell command that builds the server in this directory. With it, a nightly
# report can bisect a failure to the commit that introduced it.
<<key "build" .Build "make server">>

# The command that starts the server. The server must stay in the foreground
# and listen on 0.0.0.0. If the command is "go run PACKAGE ...", capsize builds
# the server. Any command can also be simulated (--runtime virtual).
<<key "run" .Run "./server --peers {others:{name}:8080}">>

# Configuration files to write on each node. They can use placeholders.
<<key "files" .Files "{server.conf: \"id = {number}\"}">>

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

# The requests that your server needs, for http and redis. The operations that
# you list choose the workload. "->" picks the result out of a JSON response.
<<key "calls" .Calls "\n#   read: GET /key/{key} -> .value\n#   write: PUT /key/{key} {value}">>
<<key "headers" .Headers "{Authorization: \"Bearer {env:TOKEN}\"}">>

# Regular expressions for the responses which mean that a key has no value, that
# a compare-and-set found another value, and that a request had no effect. Any
# other error leaves the outcome of its operation indeterminate.
<<key "empty_if" .EmptyIf "not found">>
<<key "mismatch_if" .MismatchIf "precondition failed">>
<<key "failed_if" .FailedIf "not the leader">>

# Before each run, capsize checks that the server supports the operations.
<<key "no_contract" .NoContract "true">>

# Requests or shell commands: one succeeds when a node is ready, and the other
# returns the name of the leader, for faults such as kill:leader.
<<key "ready" .Ready "GET /health">>
<<key "leader" .Leader "GET /status -> .leader.id">>

# How long the cluster takes to serve again after it loses its leader.
<<key "failover" .Failover "2s">>

# The signal that the stop fault sends to shut the server down cleanly.
<<key "stop_signal" .StopSignal "SIGTERM">>

# The guarantees that the server promises (see capsize list guarantees). By
# default, capsize assumes the strongest guarantee.
<<key "promises" .Promises "linearizable">>

# Nodes receive only the environment variables listed in env. Files under /home
# are hidden from nodes unless this file names them, for example in show.
<<key "env" .Env "[LOG_LEVEL=debug]">>
<<key "show" .Show "[lib]">>
<<- otherKeys .>>

# Test parameters (see capsize list workloads and capsize list faults).
# nodes: 3
# workload: register
# nemesis: partition,pause,kill,unplug:all
# time_limit: 30s
