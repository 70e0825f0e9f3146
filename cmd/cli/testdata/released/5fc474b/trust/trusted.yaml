compose: compose.yaml
omit: [dashboard]
env: {REGION: east}
