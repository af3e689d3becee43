/** Infers the nodes from which a new volume would be accessible. Names of drivers count only where the cluster has no better evidence. */
import { isInTopologies } from '../../api/selectors/node.js'
import type { Node, NodeSelectorRequirement, PersistentVolume, VolumeNodeAffinity } from '../../api/types/core-v1.js'
import type { CSINode, StorageClass } from '../../api/types/storage-v1.js'
import { hostnameLabel, provisionedByAnnotation, zoneLabel } from '../../api/well-known.js'

export interface TopologyEvidence {
  readonly driver: string
  readonly storageClass: StorageClass
  readonly volumes: readonly PersistentVolume[]
  readonly csiNodes: readonly CSINode[]
  readonly nodes: readonly Node[]
}

/** Some of these drivers report a topology for their nodes, but all nodes can mount their volumes. */
const sharedFileSystems = /\b(efs|file|filestore|nfs|smb|cephfs)\b/
const zonalDisks = /\b(ebs|pd|disk|cinder)\b/
const localDisks = /local(-path)?$|^local\.|host-?path|lvm/

/** Returns the node affinity of a volume that is provisioned for `node`, or undefined if all nodes can use it. */
export function affinityFor(node: Node, evidence: TopologyEvidence): VolumeNodeAffinity | undefined {
  const { storageClass, volumes, nodes } = evidence
  const ofClass = volumes.filter(({ spec }) => spec?.storageClassName === storageClass.metadata.name)
  // The lack of a node affinity is evidence only if the driver created the volume.
  const sibling = ofClass.find(({ metadata, spec }) => spec?.nodeAffinity ?? metadata.annotations?.[provisionedByAnnotation])
  const inferred = sibling ? keysOf(sibling) : driverKeys(evidence)
  // A node from a manifest lacks the zone label that the driver would have added.
  const usable = inferred.map((key) => (isZoneKey(key) && labelOf(node, key) === undefined ? zoneLabel : key))
  const keys = [...new Set(usable)].filter((key) => labelOf(node, key) !== undefined)
  const domainKey = keys.find(isZoneKey) ?? keys[0]
  if (domainKey === undefined) return undefined

  const count = replicatedZones(storageClass) ?? (sibling ? domainCount(sibling) : 1)
  const domains = new Map([[labelOf(node, domainKey), node]])
  for (const other of nodes) {
    if (domains.size >= count) break
    const domain = labelOf(other, domainKey)
    if (domain !== undefined && !domains.has(domain) && isInTopologies(storageClass.allowedTopologies, other)) domains.set(domain, other)
  }
  const nodeSelectorTerms = [...domains.values()].map((each) => ({
    matchExpressions: keys.map((key): NodeSelectorRequirement => ({ key, operator: 'In', values: [labelOf(each, key) ?? ''] })),
  }))
  return { required: { nodeSelectorTerms } }
}

/** Returns the topology keys for a class that has no volume yet. */
function driverKeys({ driver, storageClass, volumes, csiNodes }: TopologyEvidence): readonly string[] {
  if (sharedFileSystems.test(driver)) return []
  const allowed = storageClass.allowedTopologies?.[0]?.matchLabelExpressions?.map(({ key }) => key) ?? []
  const ofDriver = volumes.filter(({ spec }) => spec?.csi?.driver === driver)
  // A statically provisioned volume often omits its node affinity.
  const example = ofDriver.find(({ spec }) => spec?.nodeAffinity) ?? (zonalDisks.test(driver) ? undefined : ofDriver[0])
  if (example) return [...keysOf(example), ...allowed]
  const installed = csiNodes.flatMap(({ spec }) => spec.drivers ?? []).find(({ name }) => name === driver)
  if (installed) return [...(installed.topologyKeys ?? []), ...allowed]
  if (localDisks.test(driver)) return [hostnameLabel]
  return zonalDisks.test(driver) ? [zoneLabel, ...allowed] : allowed
}

/** Returns the number of zones that a class's parameters request: all for Azure's ZRS, and two for Google's regional disks. */
function replicatedZones({ parameters = {} }: StorageClass): number | undefined {
  const values = Object.values(parameters)
  if (values.some((value) => /_ZRS$/i.test(value))) return Infinity
  return values.includes('regional-pd') || values.includes('hyperdisk-balanced-high-availability') ? 2 : undefined
}

/** Returns the number of zones, hosts or other domains from which a volume is accessible. */
function domainCount(volume: PersistentVolume): number {
  const requirements = requirementsOf(volume)
  const valuesOf = (wanted: string): string[] => requirements.flatMap(({ key, values = [] }) => (key === wanted ? values : []))
  return Math.max(...keysOf(volume).map((key) => new Set(valuesOf(key)).size))
}

function requirementsOf({ spec }: PersistentVolume): NodeSelectorRequirement[] {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? []
  return terms.flatMap(({ matchExpressions = [] }) => matchExpressions).filter(({ operator }) => operator === 'In')
}

const keysOf = (volume: PersistentVolume): string[] => requirementsOf(volume).map(({ key }) => key)
const isZoneKey = (key: string): boolean => key.endsWith('zone')
const labelOf = ({ metadata }: Node, key: string): string | undefined => metadata.labels?.[key]
