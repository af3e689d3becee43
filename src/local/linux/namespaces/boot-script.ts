/**
 * The shell scripts that boot a host. They are constants, so they ship in the bundle, and they take every value as an argument or as an
 * environment variable. The mounts are those that https://systemd.io/CONTAINER_INTERFACE/ asks for.
 */
import { peersScript } from '../../command-host.js'
import { bindFunction, protectKernelFunction } from '../boot-mounts.js'
import { shareClaimsScript } from '../mounted-claims.js'

/**
 * Runs the host, and runs it again after a reboot for as long as the file `on` exists. It stays outside the host's cgroups, in the fabric's
 * network namespace. Arguments: the host's directory, its cgroups, `--` and the command that starts the host.
 */
export const supervisorScript = `cd "$1" || exit; shift
groups=()
while [ "$1" != -- ]; do groups+=("$1"); shift; done; shift
while [ -e on ]; do
  "$@" 3< /proc/self/ns/net
  # reboot(2) in a PID namespace ends its first process with SIGHUP. A power-off uses SIGINT.
  [ $? = 129 ] || exit 0
  find "\${groups[@]}" -mindepth 1 -depth -type d -delete
  # In cgroup v2, the next first process cannot join a group that passes controllers to its children.
  for group in "\${groups[@]}"; do
    [ -e "$group/cgroup.subtree_control" ] || continue
    for controller in $(< "$group/cgroup.subtree_control"); do echo "-$controller" > "$group/cgroup.subtree_control"; done
  done
done`

/** systemd 256 and 257 reject cgroup v1 without these arguments. */
export const cgroupV1Arguments = 'SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 systemd.unified_cgroup_hierarchy=0'

/** Connects eth0 to the fabric, whose network namespace is open as descriptor 3. */
const network = `fabric() { nsenter --net=/proc/self/fd/3 "$@"; }
[ ! -s bridge ] || BRIDGE=$(cat bridge)
# The kernel removes the link of the previous boot some time after that boot ends.
fabric ip link delete "$PORT" 2> /dev/null || true
# A process ID would be ambiguous: newer versions of ip look it up in /proc, which is still the machine's.
exec 5< /proc/self/ns/net
fabric ip -batch - << END
link add $PORT type veth peer name eth0 address $MAC netns /proc/self/fd/5
link set $PORT master $BRIDGE up
END
exec 3<&- 5<&-
ip -batch - << END
link set lo up
addr add $IP/24 dev eth0
link set eth0 up
route add default via $GATEWAY
END
if [ -d /proc/sys/net/ipv6 ]; then
  echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6
  ip addr add "$IPV6/64" dev eth0 nodad
  ip -6 route add default via "$GATEWAY6"
fi`

/**
 * Mounts the overlay on ./root from ./upper, ./work and either $STOCK or the machine's root with an optional $LAYER. The options contain
 * only relative paths, so a comma or a colon in a directory's name does no harm.
 */
export const mountRoot = `mkdir -p root work lower
lower=/
if [ -n "$STOCK" ]; then
  mount -n --bind "$STOCK" lower
  lower=lower
elif [ -n "$LAYER" ]; then
  # Overlayfs rejects a lower layer that is below another one, so the layer gets a file system of its own.
  mkdir -p layer empty
  mount -n --bind "$LAYER" layer
  mount -n -t overlay -o ro,lowerdir=layer:empty overlay lower
  lower=lower:/
fi
mount -n -t overlay -o "lowerdir=$lower,upperdir=upper,workdir=work,index=off,metacopy=off" overlay root`

/** Mounts /proc, /sys, /dev, /run and /tmp in ./root. Kernel settings that no namespace covers are read-only. */
export const mountKernelFileSystems = String.raw`mkdir -p root/proc root/sys root/dev root/run root/tmp
mount -n -t proc proc root/proc
${protectKernelFunction}
protect_kernel root
mount -n -t sysfs sysfs root/sys
mount -n -o remount,ro,bind root/sys
mount -n -t tmpfs -o mode=755 tmpfs root/dev
mkdir root/dev/net root/dev/pts root/dev/shm root/dev/mqueue
device() { mknod -m 666 "root/dev/$1" c "$2" "$3"; }
device null 1 3; device zero 1 5; device full 1 7; device random 1 8; device urandom 1 9; device tty 5 0
device fuse 10 229; device net/tun 10 200
mount -n -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts root/dev/pts
ln -s pts/ptmx /proc/self/fd root/dev
ln -s fd/0 root/dev/stdin; ln -s fd/1 root/dev/stdout; ln -s fd/2 root/dev/stderr
mount -n -t tmpfs -o mode=1777 tmpfs root/dev/shm
mount -n -t mqueue mqueue root/dev/mqueue
mount -n -t tmpfs -o mode=755 tmpfs root/run
mkdir -m 1777 root/run/lock
mount -n -t tmpfs -o mode=1777 tmpfs root/tmp`

/** Gives the host its own boot ID, no swap to see or turn off, and loop devices. */
const hardware = `cat /proc/sys/kernel/random/uuid > boot_id
mount -n --bind boot_id root/proc/sys/kernel/random/boot_id
if [ -e /proc/swaps ]; then
  head -n 1 /proc/swaps > swaps
  mount -n --bind -o ro swaps root/proc/swaps
fi
mknod -m 660 root/dev/loop-control c 10 237
for each in {0..15}; do mknod -m 660 "root/dev/loop$each" b 7 "$each"; done`

/** Mounts the same hierarchies as the machine has. The cgroup namespace makes the host's group the root of each. */
const cgroups = `if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  mount -n -t cgroup2 cgroup2 root/sys/fs/cgroup
  # systemd moves itself to init.scope and enables the controllers. Without it, this script does the same.
  if [ "$INIT" != systemd ]; then
    mkdir -p root/sys/fs/cgroup/init
    echo 0 > root/sys/fs/cgroup/init/cgroup.procs
    for each in $(< root/sys/fs/cgroup/cgroup.controllers); do echo "+$each" > root/sys/fs/cgroup/cgroup.subtree_control; done
  fi
else
  mount -n -t tmpfs -o mode=755 tmpfs root/sys/fs/cgroup
  hierarchies=$(grep -E '^[^ ]+ /sys/fs/cgroup/[^ /]+ cgroup2? ' /proc/self/mounts)
  while read -r _ point type options _; do
    mkdir "root$point" 2> /dev/null || continue
    options=$(sed -E 's/^r[ow]/rw/; s/,(clone_children|release_agent=[^,]*)//g' <<< "$options")
    mount -n -t "$type" -o "$options" "$type" "root$point"
  done <<< "$hierarchies"
  find /sys/fs/cgroup -maxdepth 1 -type l -exec cp -P -t root/sys/fs/cgroup {} +
  systemd_arguments='${cgroupV1Arguments}'
fi`

/** After the pivot, a symbolic link in the host's files cannot lead to a file of the machine. */
const pivot = `machine=/run/.machine
own=$machine$(pwd -P)
mkdir "root$machine"
cd root
pivot_root . ".$machine"
cd /
hash -r`

const files = String.raw`if [ -d "$own/skeleton" ]; then
  cp -a "$own/skeleton/." /
  rm -r "$own/skeleton"
fi
if [ ! -e "$own/installed" ]; then
  rm -f /etc/machine-id /var/lib/dbus/machine-id /etc/hostname /etc/hosts
  tr -d - < /proc/sys/kernel/random/boot_id > /etc/machine-id
  echo "$NAME" > /etc/hostname
  printf '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n' > /etc/hosts
  # A link belongs to systemd-resolved, which gets its server below.
  if [ ! -L /etc/resolv.conf ] || [ ! -e /lib/systemd/systemd-resolved ]; then
    rm -f /etc/resolv.conf
    echo "nameserver $GATEWAY" > /etc/resolv.conf
  fi
  mkdir -p /root /var/log/apt
  : > "$own/installed"
fi
{ ${peersScript}; } < "$own/peers"
${bindFunction}
while [ $# -gt 0 ]; do
  bind_path "$machine$1" "$2" "$3"
  shift 3
done`

/** These units manage the kernel, the clock or devices, which belong to the machine. */
const maskedUnits = [
  'apparmor.service',
  'binfmt-support.service',
  'console-getty.service',
  'dev-hugepages.mount',
  'getty.target',
  'kmod-static-nodes.service',
  'proc-sys-fs-binfmt_misc.automount',
  'proc-sys-fs-binfmt_misc.mount',
  'sys-fs-fuse-connections.mount',
  'sys-kernel-config.mount',
  'sys-kernel-debug.mount',
  'sys-kernel-tracing.mount',
  'systemd-binfmt.service',
  'systemd-journald-audit.socket',
  'systemd-modules-load.service',
  'systemd-pstore.service',
  'systemd-random-seed.service',
  'systemd-remount-fs.service',
  'systemd-timesyncd.service',
  'systemd-udev-trigger.service',
  'systemd-udevd-control.socket',
  'systemd-udevd-kernel.socket',
  'systemd-udevd.service',
]

/** Everything is in /run, so a distribution's own configuration stays as it is. */
export const maskUnits = `mkdir -p /run/systemd/system /run/systemd/system-generators /run/tmpfiles.d
for each in ${maskedUnits.join(' ')}; do ln -s /dev/null "/run/systemd/system/$each"; done
for each in cloud-init-generator snapd-generator; do ln -s /dev/null "/run/systemd/system-generators/$each"; done
# /tmp is new at each boot, and can contain directories of the machine that must not be cleaned.
ln -s /dev/null /run/tmpfiles.d/tmp.conf`

const systemdSettings = String.raw`if [ "$INIT" = systemd ]; then
  [ -x /lib/systemd/systemd ] || { echo "systemd is not installed in the host's root directory" >&2; exit 1; }
  ${maskUnits}
  mkdir -p /run/systemd/resolved.conf.d
  printf '[Resolve]\nDNS=%s\n' "$GATEWAY" > /run/systemd/resolved.conf.d/quorate.conf
  : > "$own/console.log"
  : > /dev/console
  mount -n --bind "$own/console.log" /dev/console
fi`

/**
 * The first process of a host. It starts in the host's directory, in new namespaces and in the host's cgroups. It writes its process record
 * to init.pid when commands can enter the host. Arguments: a source, a target and `ro` or `rw` for each bind mount.
 */
export const bootScript = `set -eu
umask 022
systemd_arguments=
# The machine's /proc is still mounted, so this is the process ID that the machine uses.
read -r -a stat < /proc/self/stat
record="$(< /proc/sys/kernel/random/boot_id) \${stat[0]} \${stat[21]}"
exec 4> init.pid
# /proc/sys is read-only if the machine is itself a container.
echo "$NAME" 2> /dev/null > /proc/sys/kernel/hostname || hostname "$NAME"
${network}
${mountRoot}
${mountKernelFileSystems}
${hardware}
${cgroups}
${pivot}
${files}
${shareClaimsScript}
${systemdSettings}
umount -n -l "$machine"
rmdir "$machine"
mount -n --make-rshared /
echo "$record" >&4
exec 4>&- < /dev/null > /dev/null 2>&1
if [ "$INIT" = systemd ]; then
  exec env -i container=quorate PATH="$PATH" /lib/systemd/systemd --unit=multi-user.target $systemd_arguments
fi
exec env -i PATH="$PATH" bash -c 'sleep infinity & while :; do wait -n || sleep 0.2; done' init`
