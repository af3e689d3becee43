/** Combines the inventories of all visible hosts, and works out which CAs are the cluster's own when the copies disagree. */
import type { X509Certificate } from 'node:crypto'
import type { Finding } from '../../findings/check.js'
import { mostSupported } from '../control-plane/instances.js'
import type { Hosts } from '../host.js'
import { allFindings, ifReadable, isVisible } from '../per-host.js'
import { type HostPki, inventoryOf } from './inventory.js'
import { chainsTo, type Pem } from './pem-files.js'
import { type CaName, caNames } from './roles.js'

export interface Survey {
  readonly all: Hosts
  readonly nodes: readonly HostPki[]
  /** A CA is absent if no host has a usable copy. */
  readonly cas: Partial<Record<CaName, X509Certificate>>
}

/** Returns the `run` function of a check that compares hosts. It inspects the readable ones, and reports the others as not checked. */
export function acrossHosts(inspect: (survey: Survey) => Promise<readonly Finding[]>): (all: Hosts) => Promise<Finding[]> {
  return async (all) => {
    const reads = all.hosts.filter(isVisible).map((host) => inventoryOf(host, all))
    const nodes = (await Promise.all(reads.map(ifReadable))).filter((node) => node !== undefined)
    const cas = Object.fromEntries(caNames.map((name) => [name, clusterCa(nodes, name)]))
    return allFindings([...reads.map((read) => read.then(() => [])), inspect({ all, nodes, cas })])
  }
}

/** Returns the CA that has the most copies and has signed the most certificates. A fault rarely changes most of them. */
function clusterCa(nodes: readonly HostPki[], name: CaName): X509Certificate | undefined {
  const copies = nodes.flatMap((node) => copiesOn(node, name))
  const chains = nodes.flatMap(({ credentials }) =>
    credentials.filter(({ role }) => role.ca === name).map(({ certificate }) => certificate.certificates),
  )
  const candidates = [...new Map(copies.flatMap(({ certificates }) => certificates).map((ca) => [ca.fingerprint256, ca])).values()]
  return mostSupported(
    candidates,
    (ca) => copies.filter((copy) => containsCa(copy, ca)).length + chains.filter((chain) => chainsTo(chain, [ca])).length,
  )
}

/** Returns the CA's file, followed by its copies in the kubeconfigs. */
export function copiesOn({ cas, kubeconfigs }: HostPki, name: CaName): readonly Pem[] {
  const files = cas.filter((ca) => ca.name === name).map(({ certificate }) => certificate)
  return name === 'ca' ? [...files, ...kubeconfigs.flatMap(({ ca }) => ca ?? [])] : files
}

/** Compares keys, because a CA certificate that was extended with the same key is still the same CA. */
export function containsCa({ certificates }: Pem, ca: X509Certificate): boolean {
  return certificates.some(({ publicKey }) => publicKey.equals(ca.publicKey))
}

/** Joins names as in "cp-1, cp-2 and cp-3". */
export function listText(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

export const nodesText = (nodes: readonly HostPki[]): string => listText(nodes.map(({ host }) => host.node))
