# capsize has a built-in client for etcd, but this plan uses gRPC templates instead. Its compare-and-set shows how to read a key's revision
# before writing.
target: etcd-grpc
run: >
  go run go.etcd.io/etcd/server/v3@v3.7.5 --name {name} --listen-client-urls http://0.0.0.0:2379
  --advertise-client-urls http://{name}:2379 --listen-peer-urls http://0.0.0.0:2380
  --initial-advertise-peer-urls http://{name}:2380 --initial-cluster {all:{name}=http://{name}:2380}
port: 2379
calls:
  read: 'GRPC /etcdserverpb.KV/Range {"key": "{key|base64}"} -> .kvs[0]?.value|base64'
  write: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{value|base64}"}'
  cas: >
    GRPC /etcdserverpb.KV/Txn {"compare": [{"key": "{key|base64}", "target": "MOD", "mod_revision": {read:.kvs[0].modRevision}}],
    "success": [{"request_put": {"key": "{key|base64}", "value": "{new|base64}"}}]} -> .succeeded
