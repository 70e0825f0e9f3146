# Roles of two kinds: a command, and the command that clients connect to.
roles:
  db: {run: ./server --protected-mode no, port: 6379, stop_signal: SIGINT}
  app: {run: "./server -retry {db}:6379", nodes: 2, speaks: http, ready: GET /health}
workload: append
nemesis: pause:db
failover: 3s
