# Redis with a shell and a few tools.
FROM capsize-standin/redis
COPY --from=capsize-standin/python /usr/bin/dash /usr/bin/sh
COPY --from=capsize-standin/python /usr/bin/sleep /usr/bin/sync /usr/bin/touch /usr/bin/wc /usr/bin/
