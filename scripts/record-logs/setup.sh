# shellcheck shell=bash
# Prepares the network, the clients and the databases. record.sh sources this file inside its namespaces.
if [ $$ != 1 ]; then
  echo 'Run record.sh, which creates the namespaces that this file changes.' >&2
  exit 1
fi

hostname localhost
ip link set lo up
ip address add 10.244.1.7/32 dev lo
ip route add local 10.96.0.0/16 dev lo src 10.244.1.7
# Make the kernel abandon a connection attempt within seconds, for clients that have no timeout.
echo 1 >/proc/sys/net/ipv4/tcp_syn_retries
nft -f - <<'RULES'
table ip cluster {
  map endpoints { type ipv4_addr : ipv4_addr; }
  chain services {
    type nat hook output priority -100;
    dnat to ip daddr map @endpoints
  }
  chain unreachable {
    type filter hook input priority 0;
    ip daddr 10.96.0.99 drop
  }
}
RULES

mount -t tmpfs tmpfs /srv
mkdir /srv/app
cp clients/* servers/* pod.sh /srv/app
echo 'nameserver 10.96.0.10' >/srv/resolv.conf
echo '127.0.0.1 localhost' >/srv/hosts
mount --bind /srv/resolv.conf /etc/resolv.conf
mount --bind /srv/hosts /etc/hosts

(
  cd /srv/app || exit
  javac -J-XX:TieredStopAtLevel=1 -d . Client.java
  CGO_ENABLED=0 go build -o client client.go
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt \
    -subj /CN=shop -addext subjectAltName=DNS:api,DNS:db,DNS:cache
  chown -R nobody /srv/app
  env -i PATH=/usr/sbin:/usr/bin:/usr/lib/postgresql/15/bin \
    setpriv --reuid nobody --regid nogroup --clear-groups bash create-databases.sh
) >/dev/null
