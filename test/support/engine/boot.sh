# shellcheck shell=bash
# The first process of an engine's namespaces. It shuts the engine down when standard input ends, so also when the test crashes.
# It starts in the directory that stores the engine's state. Arguments: docker or podman, the socket, and NAME=ADDRESS for each registry.
# DAEMON_SETTINGS has the content of Docker's daemon.json.
set -eu
umask 022
kind=$1 socket=$2
shift 2
nameserver=192.0.2.53

# The engine sees the machine's files, like a VM with shared folders, but its own files stay in the state directory.
for dir in etc opt; do
  mkdir -p "$dir/upper" "$dir/work"
  mount -n -t overlay -o "lowerdir=/$dir,upperdir=$dir/upper,workdir=$dir/work,index=off" overlay "/$dir"
done
mkdir -p lib/tmp /etc/containers /etc/docker
cp "$(dirname "$0")/containers.conf" /etc/containers/
echo "$DAEMON_SETTINGS" > /etc/docker/daemon.json
mount -n --bind lib /var/lib
mount -n -t tmpfs -o mode=755 tmpfs /run
mount -n -t tmpfs tmpfs /dev/shm
mkdir /run/lock

# No namespace covers these kernel settings.
for dir in /proc/sys/*; do [ "$dir" = /proc/sys/net ] || mount -n --bind -o ro "$dir" "$dir"; done

# New mounts show this namespace's network interfaces, and have the engine's cgroup as their root.
hierarchies=$(grep -E '^[^ ]+ /sys/fs/cgroup(/[^ /]+)? cgroup2? ' /proc/self/mounts)
umount -n -l /sys
mount -n -t sysfs sysfs /sys
mount -n -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
while read -r _ point type options _; do
  mkdir -p "$point"
  mount -n -t "$type" -o "${options/,release_agent=*,/,}" "$type" "$point"
done <<< "$hierarchies"
# In cgroup v2, a group that passes controllers to its children cannot contain processes.
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir /sys/fs/cgroup/init
  echo 0 > /sys/fs/cgroup/init/cgroup.procs
  for name in $(< /sys/fs/cgroup/cgroup.controllers); do echo "+$name" > /sys/fs/cgroup/cgroup.subtree_control; done
fi
mount -n --make-rshared /

ip link set lo up
for address in "$nameserver" "${@#*=}"; do ip address add "$address/32" dev lo; done
# A port that the engine picks must be free for the client too. These are above Linux's default range, and differ between engines.
echo "$((61000 + RANDOM % 2500)) 65535" > /proc/sys/net/ipv4/ip_local_port_range
rm -f /etc/resolv.conf
echo "nameserver $nameserver" > /etc/resolv.conf
records=("${@/=/,}")
dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --listen-address="$nameserver" --address='/#/' \
  "${records[@]/#/--host-record=}"

if [ "$kind" = docker ]; then
  dockerd --host "unix://$socket" --group root --exec-opt native.cgroupdriver=cgroupfs &
else
  TMPDIR=/var/lib/tmp podman system service --time 0 "unix://$socket" &
fi

read -r || true
[ "$kind" = docker ] || podman stop --all
kill $!
wait $!
