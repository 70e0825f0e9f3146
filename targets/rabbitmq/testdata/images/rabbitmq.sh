# The recipe of capsize-standin/rabbitmq, for .ci/images.
unpack rabbitmq-server "${shell[@]}"
offer root/usr/lib/rabbitmq/lib/*/sbin/rabbitmq{-server,-env,-defaults,ctl}
