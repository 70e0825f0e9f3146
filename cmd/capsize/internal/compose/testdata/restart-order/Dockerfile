# Redis with a shell.
FROM capsize-standin/redis
COPY --from=capsize-standin/python /usr/bin/dash /usr/bin/sh
COPY --from=capsize-standin/python /usr/bin/sleep /usr/bin/
