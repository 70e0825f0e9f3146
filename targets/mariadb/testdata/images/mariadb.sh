# The recipe of capsize-standin/mariadb, for .ci/images.
unpack mariadb-server galera-4 rsync bash findutils diffutils hostname "${shell[@]}"
ln -s gawk root/usr/bin/awk
add_user mysql 998
