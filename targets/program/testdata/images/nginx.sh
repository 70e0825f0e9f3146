# The recipe of capsize-standin/nginx. As in the official image, the master runs as root and the workers as nginx, the logs are links to
# the standard streams, and a project mounts its servers into /etc/nginx/conf.d.
omitted=(iproute2 perl debconf)
unpack nginx "${shell[@]}"
add_user nginx 101
add_user nobody 65534 # for a configuration that names no user
echo nogroup:x:65534: >>root/etc/group
ln -s /dev/stdout root/var/log/nginx/access.log
ln -s /dev/stderr root/var/log/nginx/error.log
cat >root/etc/nginx/nginx.conf <<'END'
user nginx;
worker_processes auto;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log notice;
events {}
http {
  access_log /var/log/nginx/access.log;
  sendfile on;
  include /etc/nginx/conf.d/*.conf;
}
END
dockerfile+=('EXPOSE 80' 'STOPSIGNAL SIGQUIT' 'CMD ["nginx", "-g", "daemon off;"]')
