# What .ci/run installs on the host, for the native and the virtual runtime.
nightly_packages+=(mariadb-server galera-4 rsync)
