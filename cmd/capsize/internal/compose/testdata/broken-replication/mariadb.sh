small="--no-defaults --user=root --datadir=/data --innodb-log-file-size=8M --innodb-buffer-pool-size=16M"
: >/tmp/init.sql
if [ ! -d /data/mysql ]; then
  mariadb-install-db $small --skip-test-db --skip-name-resolve >/dev/null
  cat >/tmp/init.sql <<SQL
SET sql_log_bin = 0;
CREATE USER root@'%' IDENTIFIED BY 'root';
GRANT ALL ON *.* TO root@'%';
SQL
  [ -z "$PRIMARY" ] || cat >>/tmp/init.sql <<SQL
CHANGE MASTER TO master_host = '$PRIMARY', master_user = 'root', master_password = 'root', master_use_gtid = no,
  master_connect_retry = 1, master_ssl = 0;
START SLAVE;
SQL
elif [ -n "$BROKEN" ]; then
  echo 'RESET MASTER;' >/tmp/init.sql
fi
exec mariadbd $small --socket=/tmp/socket --pid-file=/tmp/pid --skip-name-resolve --skip-ssl --init-file=/tmp/init.sql "$@"
