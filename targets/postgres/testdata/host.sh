# What .ci/run installs on the host, for the native and the virtual runtime.
packages+=(postgresql)
nightly_packages+=(patroni python3-etcd)
directories+=('/usr/lib/postgresql/*/bin')
