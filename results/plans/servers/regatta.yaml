# Regatta (https://github.com/jamf/regatta) stores keys in tables, so the plan first creates the table kv. The other requests give that name
# in base64, as a3Y=. Save this plan in a clone of the server's repository.
run: >
  go run . leader --raft.node-id {number} --raft.address {name}:5012 --raft.initial-members {all:{number}={name}:5012}
  --memberlist.members {all:{name}:7432} --memberlist.advertise-address {ip}:7432
  --raft.node-host-dir {data}/raft --raft.state-machine-dir {data}/tables
port: 8443
formed: 'GRPC /regatta.v1.Tables/Create {"name": "kv"}'
calls:
  read: 'GRPC /regatta.v1.KV/Range {"table": "a3Y=", "key": "{key|base64}", "linearizable": true} -> .kvs[0]?.value|base64'
  write: 'GRPC /regatta.v1.KV/Put {"table": "a3Y=", "key": "{key|base64}", "value": "{value|base64}"}'
  cas: >
    GRPC /regatta.v1.KV/Txn {"table": "a3Y=", "compare": [{"key": "{key|base64}", "value": "{old|base64}"}],
    "success": [{"request_put": {"key": "{key|base64}", "value": "{new|base64}"}}]} -> .succeeded
