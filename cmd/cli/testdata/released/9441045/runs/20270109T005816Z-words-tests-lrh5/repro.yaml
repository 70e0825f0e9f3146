# Repeat the operations and fault schedule of run 20270109T005816Z-words-tests-lrh5 with:
# capsize run repro.yaml --allow-command
target: words
compose:
- tests.compose.yaml
members:
- store:8080
tests:
  parallel_driver_state:
    store: |-
      sleep 1
      echo '{"antithesis_assert": {"assert_type": "always", "message": "a word stays", "condition": false}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
workload: tests
nodes: 1
concurrency: '4'
rate: 4
keys: 0
time_limit: 8s
op_timeout: 5m0s
seed: 1
fail_fast: false
runtime: virtual
schedule:
- at: 2.4s
  for: 2.105457983s
  fault: kill:all
  seed: 8301082307532097718
- at: 5.934280702s
  for: 1.265719298s
  fault: kill:all
  seed: 1133448004688129539
program: 4qUFXtWe1ySeU6GwyzwB/HayuFE5oQYZzbcvVfrHR/xST2MuM1w_qDviCdKm5R/-Ig_J-1-wLA4Ur-k19iY+store=f69655a59a7d3efdf68ae036fec80b72c864122cc7bbe96dcbe7a8f5860c103b
no_contract: false
