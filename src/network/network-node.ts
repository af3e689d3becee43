/** The fields of a Node that the pod network uses. */
import { formatIp, type Ip, type IpFamily, parseCidr, parseIp } from '../api/ip.js'
import type { Node } from '../api/types/core-v1.js'

export interface PodCidr {
  readonly family: IpFamily
  /** The canonical form, such as "10.244.1.0/24". */
  readonly text: string
  /** The network address. No pod gets it, so the node uses it on the overlay. */
  readonly first: Ip
  readonly prefix: number
}

export interface NetworkNode {
  readonly name: string
  readonly podCidrs: readonly PodCidr[]
  /** At most one InternalIP per family, with the primary one first. */
  readonly addresses: readonly { readonly family: IpFamily; readonly text: string }[]
}

export function networkNodeOf({ metadata, spec, status }: Node): NetworkNode {
  const texts = spec?.podCIDRs?.length ? spec.podCIDRs : spec?.podCIDR ? [spec.podCIDR] : []
  const addresses: NetworkNode['addresses'][number][] = []
  for (const { type, address } of status?.addresses ?? []) {
    const ip = type === 'InternalIP' ? parseIp(address) : undefined
    if (ip && !addresses.some(({ family }) => family === ip.family)) addresses.push({ family: ip.family, text: formatIp(ip) })
  }
  return { name: metadata.name ?? '', podCidrs: texts.flatMap((text) => podCidrOf(text) ?? []), addresses }
}

export function podCidrOf(text: string): PodCidr | undefined {
  const cidr = parseCidr(text)
  if (!cidr) return undefined
  const first = { family: cidr.family, value: cidr.first }
  const prefix = Number(text.slice(text.indexOf('/') + 1))
  return { family: cidr.family, text: `${formatIp(first)}/${prefix}`, first, prefix }
}

export function isSameNode(a: NetworkNode, b: NetworkNode): boolean {
  return a.name === b.name && isSameTexts(a.podCidrs, b.podCidrs) && isSameTexts(a.addresses, b.addresses)
}

function isSameTexts(a: readonly { readonly text: string }[], b: readonly { readonly text: string }[]): boolean {
  return a.length === b.length && a.every(({ text }, i) => text === b[i]?.text)
}

/** Strips a Node to the fields that the network uses, because every node caches all Nodes. */
export function slimNode(node: Node): void {
  const { name, uid, resourceVersion } = node.metadata
  node.metadata = { name, uid, resourceVersion } as Node['metadata']
  const { podCIDR, podCIDRs } = node.spec ?? {}
  node.spec = { ...(podCIDR ? { podCIDR } : {}), ...(podCIDRs ? { podCIDRs } : {}) }
  const addresses = node.status?.addresses?.filter(({ type }) => type === 'InternalIP')
  node.status = addresses ? { addresses } : {}
}
