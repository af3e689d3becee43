# shellcheck shell=bash
# The first process of a machine. It gives systemd the network of a VirtualBox VM: eth0 has the default route and the address 10.0.2.15
# on every machine, and eth1 is on the private network. The container's own network namespace acts as the NAT device.
set -eu

# The rest of /proc/sys and the swap devices belong to the outer machine, and stay out of reach.
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
if [ -e /proc/swaps ]; then
  head -n 1 /proc/swaps > /run/swaps
  mount --bind -o ro /run/swaps /proc/swaps
fi
for point in $(findmnt --raw --noheadings --output TARGET --submounts /sys/fs/cgroup); do mount -o remount,bind,rw "$point"; done

# Vagrant connects the private network after it has started the container.
until read -r _ link _ address _ < <(ip -oneline address show up to 192.168.56.0/24); do sleep 0.2; done
ip netns add guest
ip -batch - << END
link set $link netns guest name eth1
link add nat type veth peer name eth0 netns guest
address add 10.0.2.2/24 dev nat
link set nat up
END
guest=(nsenter --net=/run/netns/guest)
"${guest[@]}" ip -batch - << END
address add 10.0.2.15/24 dev eth0
address add $address dev eth1
link set lo up
link set eth0 up
link set eth1 up
route add default via 10.0.2.2
END
# A new namespace inherits this setting, but provisioning must be the one to turn it on.
"${guest[@]}" sysctl -q net.ipv4.ip_forward=0
sysctl -q net.ipv4.ip_forward=1
nft --file - << END
table ip vm {
  chain inward { type nat hook prerouting priority -100; iifname != "nat" tcp dport 22 dnat to 10.0.2.15; }
  chain outward { type nat hook postrouting priority 100; masquerade; }
}
END
"${guest[@]}" mount --mkdir -o ro -t sysfs sysfs /run/sys
for dir in class/net devices/virtual/net; do mount --bind "/run/sys/$dir" "/sys/$dir"; done

umount /etc/hosts /etc/resolv.conf
# In a VM, Vagrant maps the hostname to a loopback address.
printf '127.0.0.1 localhost\n127.0.2.1 %s\n127.0.0.2 nodejs.org\n' "$HOSTNAME" > /etc/hosts
ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
# This is the engine's name server.
printf '[Resolve]\nDNS=192.0.2.53\n' > /etc/systemd/resolved.conf

mount --make-rshared /
exec "${guest[@]}" bash /start-systemd.sh
