# The recipe of capsize-standin/haproxy. As in the official image, a master and its worker run as haproxy, and a project mounts
# /usr/local/etc/haproxy/haproxy.cfg.
omitted=(perl systemd)
unpack haproxy "${shell[@]}"
add_user haproxy 99
mkdir -p root/usr/local/etc/haproxy root/var/lib/haproxy
dockerfile+=(
  'RUN chown haproxy:haproxy /var/lib/haproxy' 'USER haproxy' 'WORKDIR /var/lib/haproxy' 'STOPSIGNAL SIGUSR1'
  'CMD ["haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]'
)
