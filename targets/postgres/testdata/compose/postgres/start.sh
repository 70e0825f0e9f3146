# Creates a database, or copies that of PRIMARY_HOST, and runs the server with the given arguments.
set -e
if [ "$(id -u)" = 0 ]; then
  chown postgres:postgres "$PGDATA"
  chmod 700 "$PGDATA"
  exec setpriv --reuid=postgres --regid=postgres --clear-groups /bin/sh "$0" "$@"
fi

if [ -s "$PGDATA/PG_VERSION" ]; then
  rm -f "$PGDATA/postmaster.pid"
elif [ -n "$PRIMARY_HOST" ]; then
  export PGPASSWORD="$POSTGRES_PASSWORD"
  until pg_basebackup -h "$PRIMARY_HOST" -U "$POSTGRES_USER" -D "$PGDATA" -R -c fast; do sleep 0.5; done
else
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb -U "$POSTGRES_USER" --pwfile=/tmp/password -A scram-sha-256 --locale=C --wal-segsize=4
  printf 'host all all all scram-sha-256\nhost replication all all scram-sha-256\n' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -h 0.0.0.0 -k /tmp -c shared_buffers=32MB "$@"
