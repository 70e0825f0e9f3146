compose: tests.compose.yaml
tests:
  parallel_driver_state:
    store: |
      sleep 1
      echo '{"antithesis_assert": {"assert_type": "always", "message": "a word stays", "condition": false}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
