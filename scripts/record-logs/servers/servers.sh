# shellcheck shell=bash
# Each start_ function runs a server on $ADDRESS. A proxy takes a sed script that edits its configuration.
# A database takes additional flags, and runs $PREPARE just before it starts.

start_nginx() {
  mkdir /var/lib/nginx /var/log/nginx
  sed "s/ADDRESS/$ADDRESS/; ${1:-}" nginx.conf >/etc/nginx/nginx.conf
  exec nginx -g 'daemon off;'
}

start_haproxy() {
  sed "s/ADDRESS/$ADDRESS/; ${1:-}" haproxy.cfg >/etc/haproxy/haproxy.cfg
  exec haproxy -W -db -f /etc/haproxy/haproxy.cfg
}

start_postgresql() {
  mkdir /var/lib/postgresql /run/postgresql
  cp -a /srv/postgresql /var/lib/postgresql/data
  eval "${PREPARE:-}"
  exec postgres -D /var/lib/postgresql/data -h "$ADDRESS" --shared_buffers=16MB --dynamic_shared_memory_type=sysv \
    --ssl=on --ssl_cert_file=/srv/app/tls.crt --ssl_key_file=/srv/app/tls.key "$@"
}

start_mariadb() {
  mkdir /run/mysqld
  cp -a /srv/mysql /var/lib/mysql
  eval "${PREPARE:-}"
  exec mariadbd --no-defaults --datadir=/var/lib/mysql --bind-address="$ADDRESS" --skip-name-resolve \
    --innodb-log-file-size=8M --innodb-buffer-pool-size=32M --ssl-cert=/srv/app/tls.crt --ssl-key=/srv/app/tls.key "$@"
}

start_redis() {
  mkdir /var/lib/redis
  eval "${PREPARE:-}"
  exec redis-server --dir /var/lib/redis --bind "$ADDRESS" --requirepass example \
    --tls-port 6380 --tls-cert-file /srv/app/tls.crt --tls-key-file /srv/app/tls.key --tls-auth-clients no "$@"
}

make_unwritable() {
  chmod -R a-w /var/lib/*
}

# Fills the pod's data volume, except for the given number of KiB.
fill_disk() {
  local available
  available=$(df --output=avail /var/lib | tail -1)
  fallocate --length "$((available - ${1:-0}))KiB" /var/lib/filler
}
