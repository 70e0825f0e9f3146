# What .ci/run installs on the host, for the native runtime and the simulation.
nightly_packages+=(zookeeper)
directories+=('/usr/share/zookeeper/bin')
