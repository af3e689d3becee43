/**
 * Everything that a node makes on its machine, as lines of text, so that a test can say what a command has left:
 *
 *     await asInstalled(host)
 *     const before = await traces(host)
 *     ...
 *     expect(difference(before, await traces(host))).toEqual([])
 */
import type { Host } from './host.js'

const parts: Readonly<Record<string, string>> = {
  rules: 'nft list ruleset; iptables-save 2>/dev/null | grep -v "^#"',
  // What a link gives itself changes with each boot of a host.
  routes: 'ip route show table all | grep -v fe80; ip rule',
  links: 'ip -o link | cut -d: -f2 | cut -d@ -f1; ip -o address | grep -v fe80 | sed "s/valid_lft.*//"',
  mounts: 'cut -d" " -f5 /proc/self/mountinfo | sort',
  // Every use of iptables creates its lock file, and every use of mount(8) creates /run/mount.
  files:
    'find /etc /run /var/lib /var/lib/kubelet /var/lib/etcd /var/log /opt /usr/local/bin -xdev -not -path "/var/lib/containerd*" -not -path "/run/containerd*" -not -path /run/xtables.lock -not -path /run/mount | sort',
  cgroups: 'find /sys/fs/cgroup -type d | sort',
  // Whole before it is sorted: else the look would find its own programs, some of them not yet under their names.
  processes: 'all=$(ps -eo args=); echo "$all" | grep -v -e "^ps " -e "^sh -" -e "^sleep" -e "<defunct>" | sort -u',
}

/** Takes away the empty directories that the harness prepares and a new machine does not have. */
export async function asInstalled(host: Host): Promise<void> {
  await host.must(['rmdir', '/etc/kubernetes', '/var/log/pods', '/var/log/containers', '/var/lib/cni'])
}

/** Part → its lines. */
export type Traces = Readonly<Record<string, readonly string[]>>

export async function traces(host: Host): Promise<Traces> {
  const found: [string, string[]][] = []
  // One after the other: they would see each other run.
  for (const [name, script] of Object.entries(parts)) found.push([name, (await host.exec(['sh', '-c', script])).stdout.split('\n')])
  return Object.fromEntries(found)
}

/** Lines that are only in one of the two, with the part that they are of. */
export function difference(before: Traces, after: Traces): string[] {
  return Object.keys(parts).flatMap((part) => {
    const [old, now] = [new Set(before[part]), new Set(after[part])]
    return [
      ...[...now].filter((line) => !old.has(line)).map((line) => `${part} +${line}`),
      ...[...old].filter((line) => !now.has(line)).map((line) => `${part} -${line}`),
    ]
  })
}
