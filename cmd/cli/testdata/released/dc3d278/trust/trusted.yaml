build: make server
run: ./server --peers {others:{name}:8080}
speaks: http
env: {LOG: debug}
files: {server.conf: "id = {name}"}
ready: GET /health
