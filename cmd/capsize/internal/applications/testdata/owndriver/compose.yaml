name: own-driver
services:
  store:
    image: capsize-standin/python
    command: python3 /store.py
    volumes: [./store.py:/store.py:ro]
  driver:
    image: capsize-standin/python
    container_name: driver
    init: true
    command: python3 /driver.py
    environment: [IGNORE_CONTROL, END_EARLY]
    volumes: [./driver.py:/driver.py:ro, ./tests:/opt/antithesis/test/v1/main:ro]
