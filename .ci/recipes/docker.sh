# The recipe of capsize-standin/docker, for --in-docker.
cp "$(command -v docker)" root/usr/local/bin
