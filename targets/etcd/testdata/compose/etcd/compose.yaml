# Three etcd members, which have no volumes. It is safe by default. With NO_FSYNC=true, a power loss (unplug:all) loses acknowledged writes.
# With PEERS set to nothing, each member founds a cluster of its own.
x-member: &member
  image: capsize-standin/etcd
  restart: unless-stopped
  environment:
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: ${PEERS-a=http://etcd1:2380,b=http://etcd2:2380,c=http://etcd3:2380}
    ETCD_UNSAFE_NO_FSYNC: ${NO_FSYNC:-false}

services:
  etcd1:
    <<: *member
    command: etcd --name a --initial-advertise-peer-urls http://etcd1:2380 --advertise-client-urls http://etcd1:2379
  etcd2:
    <<: *member
    command: etcd --name b --initial-advertise-peer-urls http://etcd2:2380 --advertise-client-urls http://etcd2:2379
  etcd3:
    <<: *member
    command: etcd --name c --initial-advertise-peer-urls http://etcd3:2380 --advertise-client-urls http://etcd3:2379
