# This example of the Dragonboat library (https://github.com/lni/dragonboat-example) runs three replicas in one process. Every write must
# include the key's current version, which {read:.ver} fetches first. Save this plan in a clone of the server's repository.
run: go run ./optimistic-write-lock
port: 8001
calls:
  read: GET /{key} -> .val
  write: PUT /{key}?val={value}&ver={read:.ver}
  cas: PUT /{key}?val={new}&ver={read:.ver} -> .ver
empty_if: ^404
mismatch_if: ^409
failed_if: ^409
