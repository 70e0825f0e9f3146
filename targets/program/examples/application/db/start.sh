# Creates the database at the first start, and runs the server. It has no password, so do not publish its port.
set -e
if [ "$(id -u)" = 0 ]; then
  chown postgres:postgres "$PGDATA"
  exec setpriv --reuid=postgres --regid=postgres --clear-groups sh "$0"
fi

if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --auth=trust --locale=C --wal-segsize=1 --no-sync
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
  postgres --single -j -c exit_on_error=on postgres </db/schema.sql
  initdb --sync-only
fi
exec postgres -h 0.0.0.0 -k /tmp -c shared_buffers=32MB
