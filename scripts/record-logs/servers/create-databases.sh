# shellcheck shell=bash
# Creates the data directories that each database server copies.
set -eu

initdb --no-sync --wal-segsize=1 --username=postgres --auth=trust --encoding=UTF8 /srv/postgresql
echo 'host all all all scram-sha-256' >/srv/postgresql/pg_hba.conf
echo 'CREATE DATABASE shop' | postgres --single -D /srv/postgresql postgres
postgres --single -D /srv/postgresql shop <<'SQL'
CREATE USER app PASSWORD 'example'
CREATE TABLE orders (id serial PRIMARY KEY, item text)
ALTER TABLE orders OWNER TO app
SQL

options=(--no-defaults --datadir=/srv/mysql --innodb-log-file-size=8M --innodb-buffer-pool-size=32M)
mariadb-install-db "${options[@]}" --skip-test-db --force
mariadbd "${options[@]}" --bootstrap <<'SQL'
FLUSH PRIVILEGES;
CREATE DATABASE shop;
CREATE TABLE shop.orders (id serial PRIMARY KEY, item longtext);
GRANT ALL ON shop.* TO app IDENTIFIED BY 'example';
SQL
