# What .ci/run installs on the host, for the native runtime and the simulation.
packages+=(redis-server)
