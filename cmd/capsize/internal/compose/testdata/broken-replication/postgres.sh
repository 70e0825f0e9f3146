if [ "$(id -u)" = 0 ]; then
  chown postgres:postgres /data
  exec setpriv --reuid=postgres --regid=postgres --clear-groups sh -e "$0"
fi

if [ -s /data/pg/PG_VERSION ]; then
  rm -f /data/pg/postmaster.pid
  [ -z "$BROKEN" ] || echo 'host all all all trust' >/data/pg/pg_hba.conf
elif [ -n "$PRIMARY" ]; then
  until pg_basebackup -h "$PRIMARY" -U postgres -D /data/pg -R -c fast --no-sync; do sleep 1; done
else
  initdb -A trust -U postgres -D /data/pg --no-sync
  printf 'host all all all trust\nhost replication all all trust\n' >/data/pg/pg_hba.conf
fi
exec postgres -D /data/pg -h 0.0.0.0 -k /tmp
