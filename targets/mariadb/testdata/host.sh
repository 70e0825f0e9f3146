# What .ci/run installs on the host, for the native runtime and the simulation.
nightly_packages+=(mariadb-server galera-4 rsync)
