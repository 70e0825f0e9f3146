# Configures the server from the variables of the official image, because the stand-in has no entry point.
set -eu

printf '%s\n' "dataDir=$ZOO_DATA_DIR" "dataLogDir=$ZOO_DATA_LOG_DIR" \
  "tickTime=$ZOO_TICK_TIME" "initLimit=$ZOO_INIT_LIMIT" "syncLimit=$ZOO_SYNC_LIMIT" \
  admin.enableServer=false $ZOO_SERVERS $ZOO_CFG_EXTRA >/tmp/zoo.cfg
echo "$ZOO_MY_ID" >"$ZOO_DATA_DIR/myid"

exec zkServer.sh start-foreground /tmp/zoo.cfg
