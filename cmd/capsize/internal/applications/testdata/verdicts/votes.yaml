compose: votes.compose.yaml
calls:
  vote: 'POST /votes {"id": {value}}'
checks:
  every accepted vote is counted:
    api: echo {acknowledged:vote} | python3 /app/votes.py check
