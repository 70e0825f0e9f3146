compose: hooks.compose.yaml
calls:
  home: GET /
checks:
  the page is there:
    web: test -e /data/index.html
