/**
 * Captures the state of a host as lines of text, so that a test can detect anything that a command leaves behind:
 *
 *     await asInstalled(host)
 *     const before = await traces(host)
 *     ...
 *     expect(difference(before, await traces(host))).toEqual([])
 */
import type { Host } from './host.js'

const parts: Readonly<Record<string, string>> = {
  rules: 'nft list ruleset; iptables-save 2>/dev/null | grep -v "^#"',
  // Link-local addresses change with each boot.
  routes: 'ip route show table all | grep -v fe80; ip rule',
  links: 'ip -o link | cut -d: -f2 | cut -d@ -f1; ip -o address | grep -v fe80 | sed "s/valid_lft.*//"',
  mounts: 'cut -d" " -f5 /proc/self/mountinfo | sort',
  // Every use of iptables creates its lock file, and every use of mount(8) creates /run/mount.
  files:
    'find /etc /run /var/lib /var/lib/kubelet /var/lib/etcd /var/log /opt /usr/local/bin -xdev -not -path "/var/lib/containerd*" -not -path "/run/containerd*" -not -path /run/xtables.lock -not -path /run/mount | sort',
  cgroups: 'find /sys/fs/cgroup -type d | sort',
  // Let ps finish before filtering. Otherwise it would list the pipeline's own processes, some before their exec.
  processes: 'all=$(ps -eo args=); echo "$all" | grep -v -e "^ps " -e "^sh -" -e "^sleep" -e "<defunct>" | sort -u',
}

/** Removes the empty directories that the harness creates and that a new host would not have. */
export async function asInstalled(host: Host): Promise<void> {
  await host.must(['rmdir', '/etc/kubernetes', '/var/log/pods', '/var/log/containers', '/var/lib/cni'])
}

/** The lines of output for each key of `parts`. */
export type Traces = Readonly<Record<string, readonly string[]>>

export async function traces(host: Host): Promise<Traces> {
  const found: [string, string[]][] = []
  // Run the scripts in sequence, or they would appear in the process list.
  for (const [name, script] of Object.entries(parts)) found.push([name, (await host.exec(['sh', '-c', script])).stdout.split('\n')])
  return Object.fromEntries(found)
}

/** Returns the lines that were added or removed, each labeled with its part. */
export function difference(before: Traces, after: Traces): string[] {
  return Object.keys(parts).flatMap((part) => {
    const [old, now] = [new Set(before[part]), new Set(after[part])]
    return [
      ...[...now].filter((line) => !old.has(line)).map((line) => `${part} +${line}`),
      ...[...old].filter((line) => !now.has(line)).map((line) => `${part} -${line}`),
    ]
  })
}
