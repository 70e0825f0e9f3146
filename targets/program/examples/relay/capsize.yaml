run: go run . {name}
speaks: http
calls:
  read: GET /{key}
  write: PUT /{key} {value}
empty_if: 404
nemesis: partition:n1,kill:n2
interval: 2s
fault_duration: 1500ms
time_limit: 4s
rate: 100
