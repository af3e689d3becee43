/** Validates a KubeProxyConfiguration document and applies its defaults. */
import { parseCidr, parseIp } from '../api/ip.js'
import { parseDurationMs } from '../base/duration.js'
import { QuorateError } from '../base/errors.js'
import { joinHostPort, splitHostPort } from '../base/host-port.js'
import type { DetectLocal, RuleConfig } from './node-view.js'

export interface ConntrackConfig {
  /** 0 leaves the kernel's setting unchanged. */
  readonly maxPerCore: number
  readonly min: number
  readonly tcpEstablishedMs: number
  readonly tcpCloseWaitMs: number
  readonly tcpBeLiberal: boolean
  readonly udpMs: number
  readonly udpStreamMs: number
}

export interface KubeProxyConfig {
  readonly kubeconfig: string
  readonly hostnameOverride: string
  /** An address in the form HOST:PORT. */
  readonly healthzBindAddress: string
  readonly metricsBindAddress: string
  readonly bindAddressHardFail: boolean
  readonly minSyncMs: number
  readonly syncMs: number
  readonly rules: RuleConfig
  readonly conntrack: ConntrackConfig
  /** The document with its defaults, for /configz and --write-config-to. */
  readonly document: Readonly<Record<string, unknown>>
}

export type Document = Readonly<Record<string, unknown>>

/** The mode selects a section of the document and the default NodePort addresses. The rules are in nftables either way. */
const proxyModes: readonly string[] = ['iptables', 'nftables']

/**
 * Returns the mode of a document, which defaults to iptables. Releases up to 0.6.0 stored an empty string and meant nftables. Their
 * clusters keep that mode, so that an upgrade opens NodePorts on no additional address.
 */
export function proxyModeOf({ mode }: Document): string {
  return mode === '' ? 'nftables' : String(mode ?? 'iptables')
}

/** Replaces an empty mode in the configuration of a new cluster, as kubeadm does. */
export function withDefaultMode(document: Document): Document {
  return document.mode ? document : { ...document, mode: 'iptables' }
}

/** Upstream's defaults for both modes. A zero value in a document means the default. */
const standard = {
  syncPeriod: '30s',
  minSyncPeriod: '1s',
  masqueradeBit: 14,
  maxPerCore: 32_768,
  min: 131_072,
  tcpEstablished: '24h0m0s',
  tcpCloseWait: '1h0m0s',
}

/** A non-empty `hostnameOverride` replaces the document's. Throws QuorateError for an invalid value. */
export function configOf(document: Document, hostnameOverride: string): KubeProxyConfig {
  const at = (...path: string[]) => path.reduce<unknown>((value, key) => (value as Document | null | undefined)?.[key], document)
  const text = (path: string[], otherwise = '') => {
    const value = at(...path)
    return typeof value === 'string' && value !== '' ? value : otherwise
  }
  /** undefined and null select the default. An explicit zero is kept. */
  const int = (path: string[], otherwise: number) => {
    const value = at(...path) ?? otherwise
    if (!Number.isInteger(value)) throw invalid(path.join('.'), value, 'must be an integer')
    return value as number
  }
  const ms = (path: string[], otherwise = '0s', zeroIsDefault = true) => {
    const value = at(...path) ?? otherwise
    const parsed = parseDurationMs(String(value))
    if (parsed === undefined || parsed < 0) throw invalid(path.join('.'), value, 'must be a non-negative duration')
    return parsed === 0 && zeroIsDefault ? (parseDurationMs(otherwise) ?? 0) : parsed
  }
  const mode = proxyModeOf(document)
  if (!proxyModes.includes(mode))
    throw new QuorateError('BadConfig', `cannot use proxy mode "${mode}": Quorate implements only iptables and nftables`, {
      remedy: 'Remove the mode, or set it to nftables.',
    })
  const minSyncMs = ms([mode, 'minSyncPeriod'], standard.minSyncPeriod)
  const syncMs = ms([mode, 'syncPeriod'], standard.syncPeriod)
  if (minSyncMs > syncMs) throw invalid(`${mode}.syncPeriod`, text([mode, 'syncPeriod']), 'must be at least minSyncPeriod')
  const masqueradeBit = int([mode, 'masqueradeBit'], standard.masqueradeBit)
  if (masqueradeBit < 0 || masqueradeBit > 31) throw invalid(`${mode}.masqueradeBit`, masqueradeBit, 'must be within the range [0, 31]')
  const localhostNodePorts = at('iptables', 'localhostNodePorts') ?? true
  if (typeof localhostNodePorts !== 'boolean') throw invalid('iptables.localhostNodePorts', localhostNodePorts, 'must be true or false')
  return {
    kubeconfig: text(['clientConnection', 'kubeconfig']),
    hostnameOverride: hostnameOverride || text(['hostnameOverride']),
    healthzBindAddress: bindAddress('healthzBindAddress', text(['healthzBindAddress'], '0.0.0.0'), 10_256),
    metricsBindAddress: bindAddress('metricsBindAddress', text(['metricsBindAddress'], '127.0.0.1'), 10_249),
    bindAddressHardFail: at('bindAddressHardFail') === true,
    minSyncMs,
    syncMs,
    rules: {
      masqueradeBit,
      masqueradeAll: at(mode, 'masqueradeAll') === true,
      detectLocal: detectLocal(text(['detectLocalMode'], 'ClusterCIDR'), text, document),
      nodePortAddresses: nodePortAddresses(at('nodePortAddresses'), mode),
      localhostNodePorts: mode === 'iptables' && localhostNodePorts,
      localhostListeners: mode === 'nftables',
      bindAddress: boundAddress(text(['bindAddress'], '0.0.0.0')),
    },
    conntrack: {
      maxPerCore: int(['conntrack', 'maxPerCore'], standard.maxPerCore),
      min: int(['conntrack', 'min'], standard.min),
      tcpEstablishedMs: ms(['conntrack', 'tcpEstablishedTimeout'], standard.tcpEstablished, false),
      tcpCloseWaitMs: ms(['conntrack', 'tcpCloseWaitTimeout'], standard.tcpCloseWait, false),
      tcpBeLiberal: at('conntrack', 'tcpBeLiberal') === true,
      udpMs: ms(['conntrack', 'udpTimeout']),
      udpStreamMs: ms(['conntrack', 'udpStreamTimeout']),
    },
    document: { ...document, mode },
  }
}

function detectLocal(mode: string, text: (path: string[]) => string, { clusterCIDR = '' }: Document): DetectLocal {
  switch (mode) {
    case 'ClusterCIDR': {
      const ranges = String(clusterCIDR ?? '')
        .split(',')
        .map((range) => range.trim())
        .filter((range) => range !== '')
      const bad = ranges.find((range) => !parseCidr(range))
      if (bad !== undefined) throw invalid('clusterCIDR', bad, 'must be a valid CIDR block (e.g. 10.100.0.0/16 or fde4:8dba:82e1::/48)')
      return { mode, ranges }
    }
    case 'NodeCIDR':
      return { mode }
    case 'BridgeInterface':
      return { mode, bridge: interfaceName('detectLocal.bridgeInterface', text(['detectLocal', 'bridgeInterface'])) }
    case 'InterfaceNamePrefix':
      return { mode, interfacePrefix: interfaceName('detectLocal.interfaceNamePrefix', text(['detectLocal', 'interfaceNamePrefix'])) }
    default:
      throw invalid('detectLocalMode', mode, 'must be one of BridgeInterface, ClusterCIDR, InterfaceNamePrefix, NodeCIDR')
  }
}

/** Enforces Linux's length limit, and rejects characters that could break out of the quotes in a rule. */
function interfaceName(path: string, name: string): string {
  if (!/^[^\s"/*]{1,15}$/.test(name)) throw invalid(path, name, 'must be a valid interface name')
  return name
}

/** The node's primary addresses are known only later. */
const addressKeywords: ReadonlyMap<string, readonly string[]> = new Map([
  ['primary', ['primary']],
  ['localhost', ['127.0.0.0/8', '::1/128']],
  ['all', ['0.0.0.0/0', '::/0']],
])

/** In nftables mode, NodePorts default to the node's primary addresses (KEP-3866). In iptables mode, they default to all addresses. */
function nodePortAddresses(value: unknown, mode: string): RuleConfig['nodePortAddresses'] {
  const ranges = (value ?? []) as readonly unknown[]
  if (!Array.isArray(ranges)) throw invalid('nodePortAddresses', value, 'must be a list')
  const items = ranges.length > 0 ? ranges.map(String) : [mode === 'iptables' ? 'all' : 'primary']
  if (items.length === 1 && items[0] === 'primary') return 'primary'
  return items.flatMap((item, index) => {
    const expanded = addressKeywords.get(item)
    if (expanded && items.indexOf(item) < index) throw invalid('nodePortAddresses', item, 'must not be repeated')
    if (!expanded && !parseCidr(item)) throw invalid('nodePortAddresses', item, 'must be a valid CIDR block, primary, localhost or all')
    return expanded ?? item
  })
}

function boundAddress(text: string): string {
  if (!parseIp(text)) throw invalid('bindAddress', text, 'must be a valid textual representation of an IP address')
  return text
}

function bindAddress(path: string, text: string, defaultPort: number): string {
  if (parseIp(text)) return joinHostPort(text, defaultPort)
  if (!parseIp(splitHostPort(text)?.host ?? '')) throw invalid(path, text, 'must be an IP address, with or without a port')
  return text
}

function invalid(path: string, value: unknown, why: string): QuorateError {
  return new QuorateError('BadFlag', `KubeProxyConfiguration.${path}: Invalid value: ${JSON.stringify(value)}: ${why}`)
}
