# shellcheck shell=bash
# Gives a command its own host name, resolver files and data directory, and runs it without privileges.
# recorder.py starts this file in new namespaces. Usage: pod.sh COMMAND
set -eu

hostname "$POD_NAME"
for directory in /run /tmp /var/lib /var/log /etc/nginx /etc/haproxy; do
  mount -t tmpfs -o size=128m tmpfs "$directory"
done

printf '127.0.0.1 localhost\n10.244.1.7 %s\n' "$POD_NAME" >/run/hosts
if [ -n "$TARGET" ]; then
  echo "$TARGET api db cache" >>/run/hosts
fi
cat >/run/resolv.conf <<CONF
search shop.svc.cluster.local svc.cluster.local cluster.local
nameserver $NAMESERVER
options ndots:5 timeout:1 attempts:1
CONF
mount --bind /run/hosts /etc/hosts
mount --bind /run/resolv.conf /etc/resolv.conf

# Hand the output pipe to the user, because nginx reopens it.
if [ -p /dev/stdout ]; then
  chown nobody /dev/stdout
fi
exec setpriv --reuid nobody --regid nogroup --clear-groups --pdeathsig keep bash -c "source servers.sh; source traffic.sh; $1"
