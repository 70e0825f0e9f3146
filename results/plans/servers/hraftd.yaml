# hraftd (https://github.com/otoolep/hraftd) is an HTTP key-value store whose nodes join the first node. Its documentation says that reads can
# be stale. To accept stale reads, add promises: converges to the plan. Save this plan beside the server's executable.
run: "{here}/hraftd -id {name} -haddr 0.0.0.0:11000 -raddr {ip}:12000 {joiners:-join n1:11000} raft"
port: 11000
calls:
  read: GET /key/{key} -> .{key}
  write: 'POST /key {"{key}": "{value}"}'
empty_if: ^404
