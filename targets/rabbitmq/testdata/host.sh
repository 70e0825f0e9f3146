# What .ci/run installs on the host, for the native runtime and the simulation.
nightly_packages+=(rabbitmq-server)
directories+=('/usr/lib/rabbitmq/bin')
