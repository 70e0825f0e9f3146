# The plan starts Dgraph (https://github.com/dgraph-io/dgraph) with --survive filesystem. Without that flag, Dgraph does not promise to
# survive a power loss. Save this plan in a clone of the server's repository.
roles:
  zero: {run: 'go run ./dgraph zero --my {name}:5080 --replicas 3 --survive filesystem --telemetry reports=false', nodes: 1, port: 5080}
  alpha:
    run: go run ./dgraph alpha --my {name}:7080 --zero zero:5080 --survive filesystem --telemetry reports=false --security whitelist=10.0.0.0/8
    port: 8080
    formed: 'POST /alter {"schema": "k: string @index(exact) @upsert .\nv: int ."}'
    calls:
      read: 'POST /query {"query": "{ q(func: eq(k, {key})) { v } }"} -> .data.q[0]?.v'
      write: 'POST /mutate?commitNow=true {"query": "{ u as var(func: eq(k, {key})) }", "set": {"uid": "uid(u)", "k": "{key}", "v": {value}}} -> .data.code'
    failed_if: Transaction has been aborted
