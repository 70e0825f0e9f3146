# The recipe of capsize-standin/etcd, for .ci/images.
compile etcd go.etcd.io/etcd/server/v3 3.6.14
