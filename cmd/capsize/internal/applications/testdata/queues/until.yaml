# With their default settings, both libraries drop a job that is running when Redis fails. So this plan promises nothing about such jobs.
compose: compose.yaml
calls:
  job: |
    POST /jobs {"owner": "{key}", "n": {value}}
    until GET /jobs/{previous:.id} -> /done/
rate: 10 # one worker does about 20 jobs per second
