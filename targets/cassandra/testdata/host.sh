# What .ci/run installs on the host, to build the stand-in. That also needs micromamba, mamba or conda, which Debian does not have.
packages+=(maven python3-pip)
