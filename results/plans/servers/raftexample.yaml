# etcd's Raft example (https://github.com/etcd-io/etcd/tree/main/contrib/raftexample) acknowledges a write before the write is committed, so
# expect capsize to find lost writes. Save this plan beside the server's executable.
run: ./raftexample --id {number} --cluster {all:http://{name}:12379} --port 8080
calls:
  read: GET /{key}
  write: PUT /{key} {value}
empty_if: ^404
