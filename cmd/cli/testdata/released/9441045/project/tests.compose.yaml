name: words
services:
  store:
    image: capsize-standin/python
    command: python3 -m http.server 8080
