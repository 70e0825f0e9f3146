# The hash of a trusted project covers the paths of its bind mounts, so this one has none.
name: files
services:
  web:
    image: capsize-standin/python
    command: python3 -m http.server --directory /data 8080
    volumes: [/data]
    pre_start: [{command: touch /data/index.html}]
    post_start: [{command: touch /data/started}]
