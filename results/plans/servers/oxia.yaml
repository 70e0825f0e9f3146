# Oxia (https://github.com/oxia-db/oxia) has a coordinator and storage servers, so the plan has two roles. Only the leader of a shard serves
# requests. elsewhere_if makes a client try the other nodes when it has reached a follower. To simulate Oxia, add --tuning
# tolerate=inotify_init1, because Oxia makes a system call that is not simulated. Save this plan in a clone of the server's repository.
target: oxia
roles:
  coordinator:
    run: go run ./cmd coordinator --cconfig cluster.yaml
    files:
      cluster.yaml: |
        namespaces: [{"name": default, "initialShardCount": 1, "replicationFactor": 3}]
        servers: [{db:{"public": "{name}:6648", "internal": "{name}:6649"}}]
  db:
    run: go run ./cmd server
    nodes: 3
    port: 6648
    calls:
      read: 'GRPC /io.oxia.proto.v1.OxiaClient/Read {"shard": 0, "gets": [{"key": "{key}", "include_value": true}]} -> [0].gets[0].value?|base64'
      write: 'GRPC /io.oxia.proto.v1.OxiaClient/Write {"shard": 0, "puts": [{"key": "{key}", "value": "{value|base64}"}]} -> /"status":"OK"/'
      cas: 'GRPC /io.oxia.proto.v1.OxiaClient/Write {"shard": 0, "puts": [{"key": "{key}", "value": "{new|base64}", "expected_version_id": {read:[0].gets[0].version.version_id}}]} -> /"status":"OK"/'
    mismatch_if: UNEXPECTED_VERSION_ID
    elsewhere_if: node is not leader
    leader: 'GRPC /io.oxia.proto.v1.OxiaClient/GetShardAssignments {"namespace": "default"} -> [0].namespaces.default.assignments[0].leader'
