# The keys of a server that is described by call templates.
run: ./server {joiners:-join n1:11000}
port: 11000
calls:
  read: GET /key/{key} -> .{key}
  write: 'POST /key {"{key}": "{value}"}'
headers: {X-Client: capsize}
files: {server.conf: "name {name}"}
empty_if: not found
mismatch_if: conflict
failed_if: not the leader
ready: GET /status
leader: GET /status -> .leader
admin: {compact: POST /compact}
no_contract: true
without: [cas]
nemesis: admin:one:compact
