FROM capsize-standin/redis AS redis
FROM capsize-standin/python
COPY --from=redis /usr/bin/redis-check-rdb /usr/bin/redis-server
COPY --from=redis /usr/lib/x86_64-linux-gnu /usr/lib/x86_64-linux-gnu
COPY entrypoint.sh /
RUN mkdir -p /var/lib/store && echo seed >/var/lib/store/seed && chown -R 999 /var/lib/store && ln -s /dev/stdout /var/log/server.log
VOLUME /var/lib/store
WORKDIR /var/lib/store
ENTRYPOINT ["sh", "/entrypoint.sh"]
CMD ["redis-server", "/etc/store.conf"]
