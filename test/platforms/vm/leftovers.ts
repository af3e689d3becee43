/** Detects what a cluster leaves in a guest after `reset` or `delete`. The baseline is a file in the guest, so snapshots carry it. */
import type { Guest } from './guest.js'
import { eventually, timeoutScale } from './waiting.js'

/** Login sessions, system services and their mounts come and go without Quorate. */
const describe = `describe() {
  grep -H . /sys/fs/cgroup/cgroup.subtree_control
  find /sys/fs/cgroup -type d | grep -Ev '/session-[0-9]+.scope$|/(system|session).slice/[^/]*.(service|mount|socket|slice)$|cgroup/[^/]*.mount$'
  systemctl list-units --all --plain --no-legend 'kube*' 'quorate*' 'cri-*'
  cut -d' ' -f5 /proc/self/mountinfo | grep -Ev '^/run/credentials/|/binfmt_misc$'
  ls /sys/class/net
  ip -4 route show table all
  nft list tables
  pgrep -a '^(kube|quorate|node|etcd|coredns|containerd-shim|pause|httpd|sleep|slirp|unshare)' || true
  find /etc/kubernetes /etc/cni /var/lib/kubelet /var/lib/etcd/member /var/log/pods {/root,/home/*}/.quorate/clusters ! -type d 2>/dev/null || true
}`

export async function recordBaseline(guest: Guest): Promise<void> {
  await guest.shell(`${describe}; describe | sort > /root/baseline`)
}

/** systemd removes empty units and their controllers asynchronously. */
export async function assertNoLeftovers(guest: Guest): Promise<void> {
  await eventually(() => guest.shell(`${describe}; describe | sort | diff /root/baseline -`), 5_000 * timeoutScale)
}
