# immudb (https://github.com/codenotary/immudb) requires a session. The plan opens one under formed, and sends the session's ID in a header. A
# restart of the server ends the session, and capsize then opens a new one. Save this plan in a clone of the server's repository.
run: go run ./cmd/immudb --dir {data}/db --web-server=false --pgsql-server=false --metrics-server=false
port: 3322
formed: 'GRPC /immudb.schema.ImmuService/OpenSession {"username": "aW1tdWRi", "password": "aW1tdWRi", "databaseName": "defaultdb"}'
headers:
  sessionid: "{formed:.sessionID}"
calls:
  read: 'GRPC /immudb.schema.ImmuService/Get {"key": "{key|base64}"} -> .value|base64'
  write: 'GRPC /immudb.schema.ImmuService/Set {"KVs": [{"key": "{key|base64}", "value": "{value|base64}"}]}'
  cas: >
    GRPC /immudb.schema.ImmuService/Set {"KVs": [{"key": "{key|base64}", "value": "{new|base64}"}],
    "preconditions": [{"keyNotModifiedAfterTX": {"key": "{key|base64}", "txID": {read:.tx}}}]} -> .id
empty_if: key not found
mismatch_if: precondition failed
