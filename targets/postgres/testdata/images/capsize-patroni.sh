# The recipe of capsize-standin/capsize-patroni, for .ci/images.
more=(patroni python3-etcd)
source "$recipes/postgres.sh"
mkdir -m 1777 root/data
(ensure etcd)

# Configuring the packages would have compiled the modules. Without that, every node compiles Patroni at each start.
dockerfile+=(
  'RUN python3 -m compileall -qq /usr/lib/python3*'
  'COPY --from=capsize-standin/etcd /usr/local/bin/etcd /usr/local/bin/'
)
