# Writes Patroni's configuration, and runs it. The name and the logins come from its own variables.
set -e
if [ "$(id -u)" = 0 ]; then
  chown postgres:postgres /data
  exec setpriv --reuid=postgres --regid=postgres --clear-groups /bin/sh "$0"
fi

cat >/tmp/patroni.yml <<YAML
scope: shop
restapi: {listen: "0.0.0.0:8008", connect_address: "$PATRONI_NAME:8008"}
etcd3: {hosts: "etcd:2379"}
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 4
    synchronous_mode: $SYNCHRONOUS_MODE
    synchronous_mode_strict: $SYNCHRONOUS_MODE
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters: {shared_buffers: 32MB, unix_socket_directories: /tmp, wal_retrieve_retry_interval: 500ms}
  initdb: [{locale: C}, {wal-segsize: "4"}]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "$PATRONI_NAME:5432"
  data_dir: /data/pg
  pgpass: /tmp/pgpass
  basebackup: [{checkpoint: fast}]
  pg_hba: [local all all trust, host all all all scram-sha-256, host replication all all scram-sha-256]
YAML

# Patroni exits if etcd has not yet decided its version.
python3 - <<'PYTHON'
import time, urllib.request
while True:
    try:
        if b"not_decided" not in urllib.request.urlopen("http://etcd:2379/version", timeout=2).read():
            break
    except OSError:
        pass
    time.sleep(0.5)
PYTHON
exec patroni /tmp/patroni.yml
