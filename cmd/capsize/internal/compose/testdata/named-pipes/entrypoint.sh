# Starts the server only if three named pipes work: one of the image, one that a volume gets from the image, and one of its own.
set -e
if [ ! -e /data/initialized ]; then
  [ -p /own ] || mkfifo /own
  touch /data/initialized
  exec sh "$0" # a simulation continues here with a copy of the files
fi

for pipe in /of-image /data/of-volume /own; do
  test -p $pipe
  echo "$pipe works" >$pipe &
  cat $pipe
done
exec redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
