# The recipe of capsize-standin/nats, for .ci/images.
compile nats-server github.com/nats-io/nats-server/v2 2.14.5
