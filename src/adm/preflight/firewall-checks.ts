/** Warns about host firewalls that block cluster traffic. Quorate never changes their rules. */
import { sh } from '../../base/shell-word.js'
import { type Check, kubeadmContinues, warn } from './check.js'
import type { PreflightContext } from './context.js'

/** The API server, etcd and the kubelet. */
const tcpPorts: readonly string[] = ['6443', '2379', '2380', '10250']
const vxlanPort = 8472
/** A drop in any table is final, and a host can have rules in both of the kernel's backends. */
const iptablesPrograms = {
  IPv4: ['iptables-nft', 'iptables-legacy', 'iptables'],
  IPv6: ['ip6tables-nft', 'ip6tables-legacy', 'ip6tables'],
} as const
/** Listing the rules of the legacy backend would load its kernel module. These files name the tables that are in use. */
const legacyTables = { IPv4: '/proc/net/ip_tables_names', IPv6: '/proc/net/ip6_tables_names' } as const

export const firewallChecks: readonly Check<PreflightContext>[] = [
  {
    id: 'Firewalld',
    async run(context) {
      if (!(await context.machine.isServiceActive('firewalld'))) return undefined
      const ports = [...tcpPorts.map((port) => `${port}/tcp`), `${vxlanPort}/udp`].map((port) => `--add-port=${port}`)
      const sources = podCidrs(context).map((cidr) => sh`--add-source=${cidr}`)
      return warn(
        'firewalld is active and may block the ports of the cluster and pod traffic',
        `Allow them: firewall-cmd --permanent ${ports.join(' ')} && firewall-cmd --permanent --zone=trusted ${sources.join(' ')} && firewall-cmd --reload`,
        kubeadmContinues,
      )
    },
  },
  {
    id: 'UFW',
    async run(context) {
      if (!(await isUfwActive(context))) return undefined
      const commands = [
        `ufw allow proto tcp from NODE_CIDR to any port ${tcpPorts.join(',')}`,
        `ufw allow proto udp from NODE_CIDR to any port ${vxlanPort}`,
        ...podCidrs(context).flatMap((cidr) => [
          sh`ufw route allow from ${cidr}`,
          sh`ufw route allow to ${cidr}`,
          sh`ufw allow from ${cidr}`,
        ]),
      ]
      return warn(
        'ufw is active and may block the ports of the cluster and pod traffic',
        `Allow them, with the subnet of your nodes as NODE_CIDR: ${commands.join(' && ')}`,
        kubeadmContinues,
      )
    },
  },
  {
    id: 'ForwardPolicy',
    async run(context) {
      // ufw sets this policy itself, and would discard rules that were added with iptables.
      if (await isUfwActive(context)) return undefined
      const families = context.families?.size ? [...context.families] : (['IPv4'] as const)
      const programs = (await Promise.all(families.map((family) => droppingPrograms(context, family)))).flat()
      if (programs.length === 0) return undefined
      return warn(
        `the FORWARD chain of ${programs.join(' and ')} has the policy DROP, which blocks pod traffic. Docker sets this policy`,
        `Run: ${programs.map((program) => `${program} -P FORWARD ACCEPT`).join(' && ')}. To keep Docker 28 or later from setting it again, add "ip-forward-no-drop": true to /etc/docker/daemon.json.`,
        kubeadmContinues,
      )
    },
  },
  {
    id: 'NftablesForwardPolicy',
    async run(context) {
      const [chain] = await droppingChains(context)
      if (!chain) return undefined
      const words = [chain.family, chain.table, chain.name]
      return warn(
        `the nftables chain ${words.join(' ')} drops forwarded packets by default, which may block pod traffic`,
        sh`Accept traffic from and to the pod CIDR in that chain, or run: nft add chain ${words} '{ policy accept; }'. To keep the change, also make it in /etc/nftables.conf.`,
        kubeadmContinues,
      )
    },
  },
]

interface NftChain {
  readonly family: string
  readonly table: string
  readonly name: string
  readonly hook?: string
  readonly policy?: string
}

/** Leaves out the FORWARD chains of iptables, which ForwardPolicy and UFW report. */
async function droppingChains({ machine }: PreflightContext): Promise<NftChain[]> {
  const listing = (await machine.output('nft', ['-j', 'list', 'chains'])) ?? '{}'
  const { nftables = [] } = JSON.parse(listing) as { nftables?: readonly { chain?: NftChain }[] }
  return nftables
    .flatMap(({ chain }) => chain ?? [])
    .filter(({ family, name, hook, policy }) => hook === 'forward' && policy === 'drop' && (family === 'inet' || name !== 'FORWARD'))
}

function podCidrs({ podSubnet = 'POD_CIDR' }: PreflightContext): string[] {
  return podSubnet.split(',').map((cidr) => cidr.trim())
}

/** The ufw service is active even while the firewall is disabled. */
async function isUfwActive({ machine }: PreflightContext): Promise<boolean> {
  return /^Status: active$/m.test((await machine.output('ufw', ['status'])) ?? '')
}

async function droppingPrograms({ machine }: PreflightContext, family: keyof typeof iptablesPrograms): Promise<string[]> {
  const [nft, legacy, plain] = iptablesPrograms[family]
  const usesLegacy = /^filter$/m.test(machine.files.read(legacyTables[family]) ?? '')
  const candidates = [machine.hasProgram(nft) ? nft : plain, ...(usesLegacy ? [legacy] : [])]
  const rules = await Promise.all(candidates.map((program) => machine.output(program, ['-w', '5', '-S', 'FORWARD'])))
  return candidates.filter((_, index) => /^-P FORWARD DROP$/m.test(rules[index] ?? ''))
}
