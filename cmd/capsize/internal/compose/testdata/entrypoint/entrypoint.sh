set -e
[ "$(cat seed)" = seed ] # the volume has the image's files
[ ! -e /scratch/mark ]   # a tmpfs is empty at every start
: >/scratch/mark

if [ ! -e initialized ]; then
	chown store . # without asking whether it is root
	echo "initialized with $(od -An -N8 -tx8 /dev/urandom)" | tee initialized >/var/log/server.log
	echo found: $(cat /init/a/first /init/a/second 2>/dev/null)
	rm -f /usr/bin/tac
	printf 'protected-mode no\nappendonly yes\nappendfsync %s\n' "${APPENDFSYNC:-always}" >/etc/store.conf
	sync
fi
[ ! -e /usr/bin/tac ] # changes to the image last as long as the container
exec setpriv --reuid=store --regid=store --clear-groups "$@"
