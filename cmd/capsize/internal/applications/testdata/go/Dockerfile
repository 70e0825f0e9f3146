FROM capsize-standin/postgres AS db
ENV PGDATA=/var/lib/postgresql/data
RUN mkdir -p $PGDATA && chown postgres:postgres $PGDATA && chmod 700 $PGDATA
USER postgres
RUN initdb -A trust --wal-segsize=1 && echo 'host all all all trust' >>$PGDATA/pg_hba.conf
CMD ["postgres", "-h", "0.0.0.0", "-k", "/tmp"]

FROM scratch AS app
COPY app /app
ENTRYPOINT ["/app"]
