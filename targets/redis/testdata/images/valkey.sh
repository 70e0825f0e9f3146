# The recipe of capsize-standin/valkey, for .ci/images.
unpack valkey-server
