# Each node of cete (https://github.com/mosuka/cete) serves reads from its own copy of the data, so reads can be stale. The plan therefore
# promises only that writes are linearizable. Save this plan in a clone of the server's repository.
run: >
  go run . start --id {name} --raft-address {ip}:7000 --grpc-address {ip}:9000 --http-address :8000
  --data-directory {data}/cete {joiners:--peer-grpc-address n1:9000}
port: 9000
calls:
  read: 'GRPC /kvs.KVS/Get {"key": "{key}"} -> .value|base64'
  write: 'GRPC /kvs.KVS/Set {"key": "{key}", "value": "{value|base64}"}'
empty_if: ^NotFound
ready: GRPC /kvs.KVS/ReadinessCheck -> .ready
promises: linearizable-writes
