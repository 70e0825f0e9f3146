# What .ci/run installs on the host, for the native and the virtual runtime.
nightly_packages+=(zookeeper)
directories+=('/usr/share/zookeeper/bin')
