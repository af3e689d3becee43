/** Reads a copy from a live cluster. */
import { apiVersionOf, type UnknownObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import type { Clock } from '../../base/clock.js'
import type { Client } from '../../client/client.js'
import type { ClusterCopy } from '../copy.js'

export interface LiveSource {
  /** The name of the kubeconfig context. */
  readonly name: string
  readonly client: Client
  readonly clock: Clock
  /** Receives a short line, such as "Reading pods", whenever the work moves on. */
  readonly onProgress?: ((text: string) => void) | undefined
}

const groups = ['apps', 'batch', 'policy', 'scheduling.k8s.io', 'storage.k8s.io', 'discovery.k8s.io', 'admissionregistration.k8s.io']
const coreKinds = ['Namespace', 'Node', 'Pod', 'Service', 'ServiceAccount', 'PersistentVolume', 'PersistentVolumeClaim']

export async function readLiveCopy({ name, client, clock, onProgress }: LiveSource): Promise<ClusterCopy> {
  const objects: UnknownObject[] = []
  for (const info of builtinResources().filter(({ group, kind }) => groups.includes(group) || coreKinds.includes(kind))) {
    onProgress?.(`Reading ${info.resource}`)
    const { items } = await client.resource<UnknownObject>(info).list()
    for (const item of items) objects.push({ ...item, apiVersion: apiVersionOf(info), kind: info.kind })
  }
  return { source: name, takenAtMs: clock.now(), objects, manifests: [], gaps: [] }
}
