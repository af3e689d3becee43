# shellcheck shell=bash
# Requests from command-line clients. They are recorded as clients, and they also load the recorded servers.
export PGPASSWORD=$PASSWORD MYSQL_PWD=$PASSWORD REDISCLI_AUTH=$PASSWORD
INSERT="INSERT INTO orders (item) VALUES ('book')"

repeat() {
  while true; do
    "$@"
    sleep "$INTERVAL"
  done
}

# Runs a request like the other clients: repeatedly, or until the first error if $ON_ERROR is "exit".
worker() {
  echo 'Starting order worker'
  while "$@" || [ "$ON_ERROR" != exit ]; do
    sleep "$INTERVAL"
  done
  exit 1
}

postgresql_session() { psql -h db -U app shop "$@"; }
mariadb_session() { mariadb --no-defaults -h db -u app --connect-timeout=3 shop "$@"; }
redis_session() { redis-cli -h cache "$@"; }

postgresql_request() { postgresql_session -c "$INSERT"; }
mariadb_request() { mariadb_session ${TLS:+--ssl-verify-server-cert} -Ne "$INSERT RETURNING id, item"; }
redis_request() { redis_session ${TLS:+--tls -p 6380} -e INCR orders; }
http_request() { curl -fsS --connect-timeout 5 "$URL"; }
wget_request() { wget --tries=1 --connect-timeout=3 -O /tmp/orders.json "$URL"; }

postgresql_large_request() { postgresql_session -c 'INSERT INTO orders (item) SELECT md5(n::text) FROM generate_series(1, 3000) n'; }
mariadb_large_request() { mariadb_session -e "INSERT INTO orders (item) SELECT repeat('x', 2000) FROM seq_1_to_500"; }

# Usage: hold_connections COUNT SESSION
hold_connections() {
  for _ in $(seq "$1"); do
    sleep infinity | "$2" &
    sleep 0.3
  done
}

# Sends bytes and drops the connection. Usage: send PORT BYTES
send() { printf "$2" >"/dev/tcp/$TARGET/$1"; }

# Alternates a good request with each of the other arguments. Usage: mix REQUEST MISTAKE...
mix() {
  for mistake in "${@:2}"; do
    "$1"
    eval "$mistake"
    sleep 1
  done
}

http_mistakes() {
  mix http_request \
    'curl api:8080/favicon.ico' \
    'curl api:8080/.env api:8080/wp-login.php' \
    'curl -u admin:wrong api:8080/admin' \
    'curl https://api:8080' \
    'curl --path-as-is api:8080/../../etc/passwd' \
    'send 8080 "GET /orders HT"'
}

postgresql_mistakes() {
  mix postgresql_request \
    'PGPASSWORD=wrong postgresql_request' \
    'postgresql_session -c "INSERT INTO orders (id) VALUES (1)"' \
    'postgresql_session -c "SELEC 1"' \
    'postgresql_session -c "SELECT * FROM order_items"' \
    'curl -m 1 db:5432' \
    'postgresql_session -c BEGIN -c "\! kill -9 \$PPID"'
}

mariadb_mistakes() {
  mix mariadb_request \
    'MYSQL_PWD=wrong mariadb_request' \
    'mariadb_session -e "INSERT INTO orders (id) VALUES (1)"' \
    'mariadb_session -e "SELEC 1"' \
    'curl -m 1 db:3306' \
    'send 3306 ""' \
    'mariadb_session -e "system kill -9 \$PPID"'
}

redis_mistakes() {
  mix redis_request \
    'REDISCLI_AUTH=wrong redis_request' \
    'redis_session LPUSH orders book' \
    'curl -m 1 -d item=book cache:6379' \
    'redis_session -p 6380 PING' \
    'send 6379 "*2\r\n"'
}
