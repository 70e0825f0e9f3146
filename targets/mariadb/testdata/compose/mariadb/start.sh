# Runs a Galera node with the given arguments. On an empty disk, the node with BOOTSTRAP founds the cluster, and the others copy its state.
set -e
cd /var/lib/mysql
set -- --defaults-file=/etc/galera.cnf "--wsrep-node-name=$NODE_NAME" "--wsrep-node-address=$NODE_NAME" "$@"
rm -f ./*.pid /tmp/mariadb.sock

if [ ! -d mysql ] && [ -n "$BOOTSTRAP" ]; then
  cat >/tmp/setup.sql <<SQL
FLUSH PRIVILEGES;
CREATE USER root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
CREATE DATABASE $MARIADB_DATABASE;
SQL
  chown mysql .
  mariadb-install-db --defaults-file=/etc/galera.cnf --wsrep-on=OFF --skip-test-db --extra-file=/tmp/setup.sql >/dev/null
  start=--wsrep-new-cluster
elif [ ! -d mysql ]; then
  chown mysql .
elif grep -q 'seqno: *-1' grastate.dat; then
  # After a crash, only InnoDB knows the node's position.
  start=$(mariadbd "$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: */--wsrep-start-position=/p')
elif grep -q 'safe_to_bootstrap: 1' grastate.dat; then
  start=--wsrep-new-cluster
fi

# Neither the installation nor a state transfer syncs the files that it creates. They are complete when the server listens.
(
  until [ -S /tmp/mariadb.sock ]; do sleep 0.2; done
  find . -exec sync {} +
) &
exec mariadbd "$@" $start
