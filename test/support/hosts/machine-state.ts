import { must } from '../programs.js'

/** Returns the machine's network, mounts and kernel settings. It has only those sysctls that a node would change, because the kernel changes others. */
export function machineState(): Promise<string> {
  const names = 'net.ipv4.(ip_forward|conf)|net.bridge|net.nf_conntrack_max|vm.overcommit|kernel.panic|fs.(file-max|protected)'
  const sysctls = `sysctl -a 2>/dev/null | grep -E "^(${names})"`
  return must('sh', [
    '-c',
    `PATH=$PATH:/usr/sbin; ip -o link; ip route show table all; ip rule; nft list ruleset; cat /proc/self/mounts; ${sysctls}`,
  ])
}
