# What .ci/run installs on the host, for the native runtime and the simulation.
packages+=(postgresql)
nightly_packages+=(patroni python3-etcd)
directories+=('/usr/lib/postgresql/*/bin')
