# The recipe of capsize-standin/redis, for .ci/images.
unpack redis-server
