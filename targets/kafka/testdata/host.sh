# What .ci/run installs on the host, to build the stand-in.
packages+=(maven)
