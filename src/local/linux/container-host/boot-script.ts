import { bindFunction, protectKernelFunction } from '../boot-mounts.js'
import { shareClaimsScript } from '../mounted-claims.js'

/** The top-level directories that a container host does not share with the machine. */
export const ownDirectories: readonly string[] = [
  '/boot',
  '/dev',
  '/etc',
  '/home',
  '/lost+found',
  '/media',
  '/mnt',
  '/proc',
  '/root',
  '/run',
  '/srv',
  '/sys',
  '/tmp',
  '/var',
]

/**
 * The script that runs as PID 1 of a container host. It assembles the host's root in a new mount namespace, runs the host's program and
 * reaps orphans. When the program exits, every process, mount and device in the host's namespaces is removed.
 *
 * The host shares the machine's top-level directories, except for `ownDirectories`. /var, /etc/kubernetes and /run/machine come from the
 * node's directory. All other directories start empty.
 *
 * The arguments are:
 * 1. The node's directory, the hostname, and the space-separated addresses.
 * 2. The number of additional paths to share, followed by those paths.
 * 3. The number of user mounts, followed by the source, target and mode (ro or rw) of each.
 * 4. The program.
 */
export const bootScript = `set -eu
base="$1" name="$2" addresses="$3" count="$4"; shift 4
root="$base/root"
mkdir -p "$root" "$base/var/log" "$base/var/tmp" "$base/etc/kubernetes"
mount -t tmpfs -o mode=755 tmpfs "$root"
for each in /*; do
  case "$each" in ${ownDirectories.join('|')}) continue ;; esac
  if [ -L "$each" ]; then cp -P "$each" "$root$each"
  elif [ -d "$each" ]; then mkdir "$root$each"; mount --rbind "$each" "$root$each"; fi
done
for each in dev etc proc root run sys tmp var; do mkdir "$root/$each"; done
chmod 1777 "$root/tmp"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
${protectKernelFunction}
# The root of a user namespace cannot change these settings anyway.
if [ "$(stat -c %u /)" = 0 ]; then protect_kernel "$root"; fi
mount -t sysfs sysfs "$root/sys" 2>/dev/null || mount --rbind /sys "$root/sys"
mount --rbind /sys/fs/cgroup "$root/sys/fs/cgroup"
for each in alternatives ca-certificates crypto-policies ethertypes group host.conf ld.so.cache ld.so.conf ld.so.conf.d localtime \\
  nsswitch.conf os-release passwd pki protocols services ssl; do
  # Private keys of the machine cannot be read, and are not wanted.
  if [ -e "/etc/$each" ]; then cp -rP "/etc/$each" "$root/etc/" 2>/dev/null || :; fi
done
rm -rf "$root/etc/ssl/private"
echo "$name" > "$root/etc/hostname"
printf '127.0.0.1 localhost %s\\n::1 localhost\\n' "$name" > "$root/etc/hosts"
cp "$base/run/resolv.conf" "$root/etc/resolv.conf"
tr -d - < /proc/sys/kernel/random/uuid > "$root/etc/machine-id"
mkdir -p "$root/etc/kubernetes" "$root/etc/cni/net.d" "$root/run/machine"
mount --bind "$base/var" "$root/var"
ln -sfn /run "$root/var/run"
mount --bind "$base/etc/kubernetes" "$root/etc/kubernetes"
mount --bind "$base/run" "$root/run/machine"
while [ "$count" -gt 0 ]; do
  # /var is on the node's disk, so it still has the empty mount points of the previous boot.
  if [ ! -e "$root$1" ] || { [ "\${1#/var/}" != "$1" ] && [ ! "$1" -ef "$root$1" ]; }; then
    if [ -d "$1" ]; then mkdir -p "$root$1"; elif [ ! -e "$root$1" ]; then mkdir -p "$(dirname "$root$1")"; : > "$root$1"; fi
    mount --rbind "$1" "$root$1"
    if [ -f "$1" ]; then mount -o remount,ro,bind "$root$1"; fi
  fi
  shift; count=$((count - 1))
done
hostname "$name"
ip link set lo up
for each in $addresses; do
  case "$each" in
    *:*) echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6; ip address add "$each/128" dev lo nodad ;;
    *) ip address add "$each/32" dev lo ;;
  esac
done
mkdir "$root/.machine"
cd "$root"
pivot_root . .machine
cd /
${bindFunction}
# Only now does a symbolic link in a target, such as /var/run, lead to a path of the host.
count="$1"; shift
while [ "$count" -gt 0 ]; do
  bind_path "/.machine$1" "$2" "$3"
  shift 3; count=$((count - 1))
done
umount -l /.machine
rmdir /.machine
${shareClaimsScript}
mount --make-rshared /
# These name directories of the machine. containerd would create a file there for each exec.
unset XDG_RUNTIME_DIR TMPDIR
"$@" &
program=$!
# The end of an orphan, which it reaps too, ends the wait.
while kill -0 "$program" 2>/dev/null; do wait "$program" || :; done
`
