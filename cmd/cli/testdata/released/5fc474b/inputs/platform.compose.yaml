# Its command in inputs.yaml saves the image of Redis as redis.tar, which is not for this platform.
services:
  cache:
    image: redis.tar
    command: redis-server --protected-mode no
    platform: linux/s390x
