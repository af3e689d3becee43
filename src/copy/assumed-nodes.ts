/** Gives manifests a cluster to run in. The nodes have the names and zones that `quorate up` would give them. */
import type { UnknownObject } from '../api/object.js'
import { initAndRegularContainers } from '../api/pods/containers.js'
import { archLabel, betaArchLabel, betaOsLabel, hostnameLabel, osLabel, zoneLabel } from '../api/well-known.js'
import { counted } from '../base/counted.js'
import { QuorateError } from '../base/errors.js'
import { missingClasses, missingDrivers, withoutMissingClasses } from './assumed-storage.js'
import type { ClusterCopy } from './copy.js'
import { ampleCapacity } from './seed/nodes.js'
import { podSpecOf } from './seed/templates.js'

export interface AssumedNodes {
  /** Defaults to 2, or to the number of zones if that is larger. */
  readonly workers?: number | undefined
  /** The names of the zones. Without any, the nodes have no zone label. */
  readonly zones?: readonly string[] | undefined
}

const defaultWorkers = 2
const workersMax = 5_000
const commonLabels = {
  [osLabel]: 'linux',
  [betaOsLabel]: 'linux',
  [archLabel]: 'amd64',
  [betaArchLabel]: 'amd64',
  'node-role.kubernetes.io/worker': '',
}

/**
 * Returns the copy with the nodes and storage that its manifests and `changes` need, and assumptions that describe both. Throws
 * QuorateError BadUsage if the source has nodes.
 */
export function withAssumedNodes(copy: ClusterCopy, options: AssumedNodes, changes: readonly UnknownObject[] = []): ClusterCopy {
  const { zones = [], workers = Math.max(defaultWorkers, zones.length) } = options
  assertHasNoNodes(copy)
  const workersMin = Math.max(1, zones.length)
  if (!Number.isInteger(workers) || workers < workersMin || workers > workersMax)
    throw new QuorateError('BadUsage', `--workers ${workers} is out of range`, {
      remedy: `Specify a number from ${workersMin} to ${workersMax}. Each zone needs a worker.`,
    })

  const declared = [...copy.manifests, ...changes]
  const objects = [...copy.objects, ...declared]
  const capacity = { ...Object.fromEntries(objects.flatMap(specialResourcesOf).map((name) => [name, '1Ti'])), ...ampleCapacity }
  const nodes = Array.from({ length: workers }, (_, at) => nodeOf(`worker-${at + 1}`, zones[at % zones.length], capacity))
  const classes = missingClasses(objects)
  const storage = classes.map(({ object }) => object)
  const place = zones.length > 0 ? `in ${counted(zones.length, 'zone')}` : 'without zones'
  const ofNodes = `The cluster is assumed to have ${counted(workers, 'Linux worker')} ${place}, with ample capacity and no taints.`
  return {
    ...copy,
    manifests: [...nodes, ...storage, ...missingDrivers([...storage, ...objects], declared), ...copy.manifests],
    assumptions: [ofNodes, ...classes.flatMap(({ assumption }) => assumption ?? [])],
    gaps: withoutMissingClasses(copy.gaps),
  }
}

function assertHasNoNodes({ source, objects, manifests }: ClusterCopy): void {
  if ([...objects, ...manifests].some(({ kind }) => kind === 'Node'))
    throw new QuorateError('BadUsage', `--workers and --zones need a source without Nodes, but ${source} has some`, {
      remedy: 'Omit both flags. To add Nodes, pass their manifests to --apply.',
    })
  if (objects.some((object) => object.kind === 'Pod' && podSpecOf(object)?.nodeName))
    throw new QuorateError('BadUsage', `--workers and --zones need a source without Nodes, but the pods of ${source} already run on some`, {
      remedy: 'Omit both flags. Save the Nodes with "kubectl get nodes -o yaml > nodes.yaml", and add --from nodes.yaml.',
    })
}

/** Returns the extended resources and huge pages that the object's pods need. Both always have a limit. */
function specialResourcesOf(object: UnknownObject): string[] {
  const names = initAndRegularContainers(podSpecOf(object)).flatMap((container) => Object.keys(container?.resources?.limits ?? {}))
  return names.filter((name) => name.includes('/') || name.startsWith('hugepages-'))
}

function nodeOf(name: string, zone: string | undefined, capacity: Readonly<Record<string, string>>): UnknownObject {
  const topology = zone && { [zoneLabel]: zone, 'topology.kubernetes.io/region': 'region-1' }
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { ...commonLabels, [hostnameLabel]: name, ...topology } },
    status: { capacity, allocatable: capacity },
  }
}
