FROM capsize-standin/redis AS shellless
COPY --from=capsize-standin/postgres /usr/bin/sleep /usr/bin/ls /usr/bin/
COPY --from=capsize-standin/postgres /usr/lib/*/libselinux.so.1 /usr/lib/*/libpcre2-8.so.0 /usr/lib/

FROM shellless AS tools
COPY --from=capsize-standin/postgres /usr/bin/dash /bin/sh
COPY --from=capsize-standin/postgres /usr/bin/id /usr/bin/grep /usr/bin/mkdir /usr/bin/timeout /usr/bin/
