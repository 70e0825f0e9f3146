# What .ci/run installs on the host, for the native and the virtual runtime.
nightly_packages+=(rabbitmq-server)
directories+=('/usr/lib/rabbitmq/bin')
