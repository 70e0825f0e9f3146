# dqlite's demo server (https://github.com/canonical/go-dqlite) reports errors with status 200. The plan therefore recognizes a missing key by
# the text of the response. Expect this server to pass the test. Save this plan beside the server's executable.
run: dqlite-demo --api 0.0.0.0:8080 --db {ip}:9000 --dir {data} {joiners:--join n1:9000}
calls:
  read: GET /{key}
  write: PUT /{key} {value}
empty_if: no rows
