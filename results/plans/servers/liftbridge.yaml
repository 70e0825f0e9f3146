# Liftbridge (https://github.com/liftbridge-io/liftbridge) is a replicated log that needs a NATS server. If a client subscribes at an offset
# beyond the end of the log, Liftbridge starts at the next message instead. The guarantee ordered-log forbids that, so this plan promises only
# durable. Save this plan in a clone of the server's repository.
roles:
  nats: {run: go run github.com/nats-io/nats-server/v2@v2.12.2, port: 4222}
  log:
    run: go run . --config config.yaml --server-id {name} --data-dir {data}/log --nats-servers nats://nats:4222 {all-spaced:--raft-bootstrap-peers {name}}
    files:
      config.yaml: '{"telemetry": {"enabled": false}, "clustering": {"min.insync.replicas": 2}}'
    port: 9292
    formed: 'GRPC /proto.API/CreateStream {"name": "{key}", "subject": "{key}", "replicationFactor": 3}'
    calls:
      append: 'GRPC /proto.API/Publish {"stream": "{key}", "value": "{value|base64}", "ackPolicy": "ALL"} -> .ack.offset'
      fetch: 'GRPC /proto.API/Subscribe {"stream": "{key}", "startPosition": "OFFSET", "startOffset": {offset}} -> [].offset, [].value|base64'
    elsewhere_if: not partition leader
promises: durable
