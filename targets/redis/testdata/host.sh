# What .ci/run installs on the host, for the native and the virtual runtime.
packages+=(redis-server)
