import { ipFamilyOf } from '../../../api/ip-families.js'
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { loadBridgeNetfilter } from '../../checks/network/addons/daemon-errors.js'
import { networkSubject } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import { ifReadable } from '../per-host.js'
import { replaceMatch } from '../../checks/scripts.js'
import { binariesOf, cniSetup } from './cni-setup.js'
import { type NodeContext, perNode } from './node-context.js'

const forwarding = { IPv4: 'net.ipv4.ip_forward', IPv6: 'net.ipv6.conf.all.forwarding' }
const bridgeNetfilter = 'net.bridge.bridge-nf-call-iptables'

/** Checks the kernel settings that network add-ons set only when they start, and that a later `sysctl --system` can undo. */
export const sysctls: Check<Hosts> = {
  id: 'host-sysctls',
  area: 'network',
  title: 'nodes with IP forwarding or bridge netfilter turned off',
  explanation: {
    reads: 'The kernel settings of each host.',
    manually: 'On the host, check that both settings are 1.',
    commands: ['sysctl net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables'],
  },
  run: perNode(async (context) => {
    const { name, view } = context
    const valueOf = async (key: string) => (await view.file(`/proc/sys/${key.replaceAll('.', '/')}`))?.trim()
    const [filters, setup] = await Promise.all([valueOf(bridgeNetfilter), ifReadable(cniSetup(context))])
    const findings: Finding[] = []
    for (const key of context.node?.spec?.podCIDRs?.map((cidr) => forwarding[ipFamilyOf(cidr)]) ?? [forwarding.IPv4])
      if ((await valueOf(key)) === '0') findings.push(await turnedOff(context, key, 'its pods cannot reach anything outside the node'))
    if (!setup || !binariesOf(setup).includes('bridge')) return findings
    const effect = 'Services fail between pods on that node'
    if (filters === '0') findings.push(await turnedOff(context, bridgeNetfilter, effect))
    if (filters === undefined)
      findings.push({
        cause: `the br_netfilter kernel module is not loaded on ${name}, so ${effect}`,
        about: [networkSubject('Traffic', name), networkSubject('BridgeModule', name)],
        evidence: [`the pod network uses a bridge, and ${bridgeNetfilter} does not exist`],
        remedy: 'Load the module now and at every boot.',
        commands: [view.command(loadBridgeNetfilter)],
      })
    return findings
  }),
}

async function turnedOff({ name, view }: NodeContext, key: string, effect: string): Promise<Finding> {
  const dropIns = (await view.list('/etc/sysctl.d')).filter((entry) => entry.name.endsWith('.conf'))
  const paths = [...dropIns.map((entry) => `/etc/sysctl.d/${entry.name}`), '/etc/sysctl.conf']
  const texts = await Promise.all(paths.map((path) => ifReadable(view.file(path))))
  const line = `^( *${key} *= *)0`
  const files = paths.filter((_, at) => new RegExp(line, 'm').test(texts[at] ?? ''))
  return {
    cause: `${key} is 0 on ${name}, so ${effect}`,
    about: [networkSubject('Traffic', name)],
    evidence: [files.length > 0 ? `${files.join(', ')} sets it to 0 at every boot` : 'no file in /etc/sysctl.d sets it to 0'],
    remedy: files.length > 0 ? `Set it to 1, both now and in ${files.join(', ')}.` : 'Set it to 1.',
    commands: [...files.map((file) => replaceMatch(file, line, '1')), sh`sysctl -w ${key}=1`].map(view.command),
  }
}
