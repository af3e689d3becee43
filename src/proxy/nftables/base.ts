/**
 * The maps, sets and base chains of one IP family's table. Services are elements of the maps, so changing one touches only a few elements,
 * regardless of their total number.
 *
 * The `services` chain looks up a packet's destination in a verdict map. That leads to a chain that all frontends with the same number of
 * endpoints share. It picks a random slot, and looks up the endpoint by frontend and slot. The filter hooks reject or drop traffic for
 * frontends without endpoints. Names match upstream's where it has an equivalent (KEP-3866).
 */
import type { IpFamily } from '../../api/ip.js'
import { routableLoopbackRange } from '../../manifests/load-balancer-range.js'

export type LocalTraffic =
  /** `ranges` holds the pod CIDRs for the ClusterCIDR and NodeCIDR modes. If it is empty, pod traffic cannot be detected. */
  { readonly ranges: readonly string[] } | { readonly interfacePrefix: string } | { readonly bridge: string }

/** An nftables expression that some kernels lack, and for which the rules have a fallback. */
export type OptionalExpression = 'numgen' | 'fib'

export interface TableOptions {
  readonly family: IpFamily
  readonly masqueradeBit: number
  readonly masqueradeAll: boolean
  readonly localTraffic: LocalTraffic
  /** The CIDRs in which NodePorts accept traffic. 'primary' selects the addresses in the nodeport-ips set. */
  readonly nodePortAddresses: 'primary' | readonly string[]
  /** The IPv4 loopback addresses on which the node's own processes reach NodePorts, if there are any. */
  readonly localhostRange?: string | undefined
  readonly missingExpressions?: readonly OptionalExpression[]
}

const protocols = ['tcp', 'udp', 'sctp']

export const tableName = 'kube-proxy'

/** The nftables keywords and expressions for an IP family and a kernel. */
export interface Dialect {
  /** The table family, which is also the prefix of header fields. */
  readonly ip: 'ip' | 'ip6'
  readonly type: 'ipv4_addr' | 'ipv6_addr'
  readonly loopback: string
  /** Matches packets that the node itself sends. */
  readonly fromNode: string
  /** Matches packets to the node's addresses. Without fib, it matches only those in the set. */
  readonly toNode: string
  /** Returns an expression for a random integer from 0 to `count` - 1. */
  readonly random: (count: number) => string
  /** Returns an expression that always has this value, because a lookup key cannot contain a literal. */
  readonly constant: (value: number) => string
}

const keywords = {
  IPv4: { ip: 'ip', type: 'ipv4_addr', loopback: '127.0.0.0/8' },
  IPv6: { ip: 'ip6', type: 'ipv6_addr', loopback: '::1/128' },
} as const

export function dialectOf(family: IpFamily, missing: readonly OptionalExpression[] = []): Dialect {
  const hasFib = !missing.includes('fib')
  const hasNumgen = !missing.includes('numgen')
  return {
    ...keywords[family],
    // Only a packet from a local process has no input interface.
    fromNode: hasFib ? 'fib saddr type local' : 'meta iif 0',
    toNode: hasFib ? 'fib daddr type local' : `${keywords[family].ip} daddr @nodeport-ips`,
    random: (count) => `${hasNumgen ? 'numgen random' : 'jhash meta random'} mod ${count}`,
    constant: (value) => `${hasNumgen ? 'numgen inc' : 'jhash meta mark'} mod 1 offset ${value}`,
  }
}

/** The destination of a packet as the key of a map. */
export function destinationOf({ ip }: Dialect): string {
  return `${ip} daddr . meta l4proto . th dport`
}

export const nodePort = 'meta l4proto . th dport'

export const loopbackGuardName = 'loopback-guard'

/** The set of the LoadBalancer ports that have a loopback address, as those of a local cluster do. Pods send them to the node. */
export const loopbackServicesSet = 'set loopback-services { type ipv4_addr . inet_proto . inet_service; }'

/**
 * Drops the packets with a loopback address that the kernel accepts from other hosts and from pods because of route_localnet. The chain
 * runs before NAT, when no reply has such an address yet.
 */
export const loopbackGuard: string = chain(
  loopbackGuardName,
  'type filter hook prerouting priority -300',
  `ip saddr ${keywords.IPv4.loopback} iifname != "lo" drop`,
  `ip daddr ${routableLoopbackRange} ${destinationOf(dialectOf('IPv4'))} @loopback-services accept`,
  `ip daddr ${keywords.IPv4.loopback} iifname != "lo" drop`,
)

/** Commands that replace the table by one without Services. */
export function baseTable(options: TableOptions): string {
  const dialect = dialectOf(options.family, options.missingExpressions)
  const { ip } = dialect
  return [
    // Add the table first, because deleting a missing table is an error.
    `add table ${ip} ${tableName}`,
    `delete table ${ip} ${tableName}`,
    `table ${ip} ${tableName} {`,
    'comment "rules for kube-proxy";',
    ...containers(dialect),
    ...targets(options, dialect),
    ...services(options, dialect),
    ...filters(dialect),
    ...(options.family === 'IPv4' ? loopbackServices(dialect) : []),
    ...(options.localhostRange ? [loopbackGuard] : []),
    '}',
    '',
  ].join('\n')
}

/** Only nft parses a `typeof` declaration, so numgen can name an integer there even if the kernel lacks it. */
function containers({ ip, type }: Dialect): string[] {
  const address = `${type} . inet_proto . inet_service : verdict`
  const port = 'inet_proto . inet_service : verdict'
  const map = (name: string, of: string) => `map ${name} { type ${of}; }`
  // Each protocol needs its own map. nft 1.0.6 adds the protocol of a map's declaration as a condition to later rules, and cannot reuse a
  // map that was declared with "th dport".
  const endpoints = (name: string, address: string) =>
    protocols.map((protocol) => {
      const port = `${protocol} dport`
      return `map ${name}-${protocol} { typeof ${address}${port} . numgen random mod 65536 : ${ip} daddr . ${port}; }`
    })
  return [
    `set cluster-ips { type ${type}; }`,
    `set nodeport-ips { type ${type}; }`,
    // Records the endpoint of each client with session affinity (service-chains.ts). The set can be large.
    `set affinity { typeof ${ip} saddr . numgen random mod 65536 . numgen random mod 65536; size 1048576; flags dynamic,timeout; }`,
    `set hairpin-connections { type ${type} . ${type}; }`,
    ...['service-ips', 'internal-ips', 'local-ips', 'no-endpoint-services', 'firewall-ips'].map((name) => map(name, address)),
    ...['service-nodeports', 'internal-nodeports', 'local-nodeports', 'no-endpoint-nodeports'].map((name) => map(name, port)),
    ...['endpoints', 'local-endpoints'].flatMap((name) => endpoints(name, `${ip} daddr . `)),
    ...['nodeport-endpoints', 'local-nodeport-endpoints'].flatMap((name) => endpoints(name, '')),
  ]
}

function targets({ masqueradeBit }: TableOptions, { ip }: Dialect): string[] {
  const mark = `0x${(2 ** masqueradeBit).toString(16)}`
  return [
    chain('mark-for-masquerade', `meta mark set meta mark | ${mark}`),
    chain(
      'masquerading',
      // Without masquerading, a pod that reaches itself through a Service would reply directly and bypass the NAT.
      `ct status dnat ${ip} saddr . ${ip} daddr @hairpin-connections masquerade fully-random`,
      `meta mark & ${mark} == 0 return`,
      // Clear the mark, so that a packet that passes through again is not masqueraded twice.
      `meta mark set meta mark ^ ${mark}`,
      'masquerade fully-random',
    ),
    // A TCP reset takes effect immediately. ICMP errors are rate-limited, and with IPv6 the first one can arrive too early to be noticed.
    chain('reject-chain', 'meta l4proto tcp reject with tcp reset', 'reject'),
    chain('drop-chain', 'drop'),
  ]
}

function services(options: TableOptions, dialect: Dialect): string[] {
  const { ip } = dialect
  const destination = destinationOf(dialect)
  const outsider = options.masqueradeAll ? '' : notFromPod(options.localTraffic, ip)
  const ports = options.nodePortAddresses
  const here =
    ports === 'primary'
      ? `${ip} daddr @nodeport-ips`
      : `${dialect.toNode} ${ip} daddr != ${dialect.loopback}${ports.length > 0 ? ` ${ip} daddr { ${ports.join(', ')} }` : ''}`
  const onLocalhost = (map: string): string[] =>
    options.localhostRange ? [`ip daddr ${options.localhostRange} ${nodePort} vmap @${map}`] : []
  return [
    ...split('external-local-ips', destination, '-ips', options, dialect),
    ...split('external-local-nodeports', nodePort, '-nodeports', options, dialect),
    chain(
      'services',
      ...(outsider === undefined ? [] : [`${ip} daddr @cluster-ips ${outsider}jump mark-for-masquerade`]),
      `${destination} vmap @service-ips`,
      `${here} ${nodePort} vmap @service-nodeports`,
    ),
    chain('nodeport-endpoints-check', `${here} ${nodePort} vmap @no-endpoint-nodeports`, ...onLocalhost('no-endpoint-nodeports')),
    chain('nat-prerouting', 'type nat hook prerouting priority -100', 'jump services'),
    chain('nat-output', 'type nat hook output priority -100', 'jump services', ...onLocalhost('service-nodeports')),
    chain('nat-postrouting', 'type nat hook postrouting priority 100', 'jump masquerading'),
  ]
}

/**
 * The rules of a hostPort match every local address, which includes a LoadBalancer's loopback address. These chains run before them, so
 * that a pod gets a reply from the Service or none.
 */
function loopbackServices(dialect: Dialect): string[] {
  const toService = `ip daddr ${routableLoopbackRange} ${destinationOf(dialect)} vmap @service-ips`
  const dropOthers = `ip daddr ${routableLoopbackRange} iifname != "lo" drop`
  return [
    loopbackServicesSet,
    chain('nat-prerouting-loopback', 'type nat hook prerouting priority -101', toService, dropOthers),
    chain('nat-output-loopback', 'type nat hook output priority -101', toService),
  ]
}

/** Implements externalTrafficPolicy Local. External traffic goes to local endpoints, while pods and the node itself reach all endpoints. */
function split(name: string, key: string, suffix: string, { localTraffic }: TableOptions, { ip, fromNode }: Dialect): string[] {
  const pod = fromPod(localTraffic, ip)
  return [
    chain(
      name,
      ...(pod === undefined ? [] : [`${pod} ${key} vmap @internal${suffix}`]),
      `${fromNode} jump mark-for-masquerade`,
      `${fromNode} ${key} vmap @internal${suffix}`,
      `${key} vmap @local${suffix}`,
    ),
  ]
}

function filters(dialect: Dialect): string[] {
  const { ip } = dialect
  const destination = destinationOf(dialect)
  // The checks that run after DNAT see the original destination only if no endpoint was selected.
  return [
    chain('firewall-check', `${destination} vmap @firewall-ips`),
    chain('service-endpoints-check', `${destination} vmap @no-endpoint-services`),
    // Rejects traffic to a cluster IP on a port that the Service does not have.
    chain('cluster-ips-check', `${ip} daddr @cluster-ips goto reject-chain`),
    chain('filter-prerouting', 'type filter hook prerouting priority -110', 'ct state new jump firewall-check'),
    chain(
      'filter-input',
      'type filter hook input priority 0',
      'ct state new jump nodeport-endpoints-check',
      'ct state new jump service-endpoints-check',
    ),
    chain(
      'filter-forward',
      'type filter hook forward priority 0',
      'ct state new jump service-endpoints-check',
      'ct state new jump cluster-ips-check',
    ),
    chain('filter-output', 'type filter hook output priority -110', 'ct state new jump firewall-check'),
    chain(
      'filter-output-post-dnat',
      'type filter hook output priority -90',
      'ct state new jump service-endpoints-check',
      'ct state new jump cluster-ips-check',
    ),
  ]
}

function fromPod(local: LocalTraffic, ip: string): string | undefined {
  if ('bridge' in local) return `iifname "${local.bridge}"`
  if ('interfacePrefix' in local) return `iifname "${local.interfacePrefix}*"`
  return local.ranges.length > 0 ? `${ip} saddr { ${local.ranges.join(', ')} }` : undefined
}

/** Returns undefined if pod traffic cannot be detected. Traffic is then not masqueraded because of its source. */
function notFromPod(local: LocalTraffic, ip: string): string | undefined {
  const match = fromPod(local, ip)
  return match?.replace(/^(iifname|ip6? saddr) /, '$1 != ').concat(' ')
}

function chain(name: string, ...rules: readonly string[]): string {
  // nft requires a newline before a closing brace, so each statement gets its own line.
  return [`chain ${name} {`, ...rules, '}'].join('\n')
}
