/** Saves the objects of a simulation. Every run parses them again, so this leaves out the parts that cannot affect an outcome. */
import { storedVersionOf } from '../api/conversion/conversion.js'
import { apiVersionOf, keyOf, type KubeObject, type UnknownObject } from '../api/object.js'
import { isMirrorPod } from '../api/pods/pod-state.js'
import { builtinResources } from '../api/registry.js'
import type { Container, ContainerStatus, Pod, PodSpec } from '../api/types/core-v1.js'
import { serviceNameLabel } from '../api/well-known.js'
import type { Client } from '../client/client.js'
import { compactObjects } from '../client/informers/compact.js'
import { listAll } from '../client/list-all.js'
import { servedWebhooks } from './explain/shared-services.js'

const unusedKinds = ['ConfigMap', 'Endpoints', 'Event', 'Ingress', 'IPAddress', 'Lease', 'NetworkPolicy', 'Secret']

export async function snapshotOf(client: Client): Promise<UnknownObject[]> {
  const lists: UnknownObject[][] = []
  for (const info of builtinResources()) {
    const apiVersion = apiVersionOf(info)
    if (!info.verbs.includes('watch') || apiVersionOf(storedVersionOf(info)) !== apiVersion) continue
    const { items } = await listAll(client.resource<UnknownObject>(info), {})
    items.forEach(compactObjects())
    lists.push(items.map((item) => ({ ...item, apiVersion, kind: info.kind })))
  }
  return essentialsOf(lists.flat())
}

/** `manifests` can add webhooks, whose Services are then needed too. */
export function essentialsOf(objects: readonly UnknownObject[], manifests: readonly UnknownObject[] = []): UnknownObject[] {
  const services = new Set(servedWebhooks([...objects, ...manifests]).map(({ service }) => service))
  const changed = new Set(manifests.map(({ kind }) => kind))
  const isUsed = ({ kind = '', metadata }: KubeObject): boolean => {
    if (changed.has(kind)) return true
    if (kind === 'Service') return services.has(keyOf({ metadata }))
    if (kind === 'EndpointSlice') return services.has(`${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`)
    return !unusedKinds.includes(kind)
  }
  return objects
    .filter(isUsed)
    .map((object) => (object.kind === 'Pod' && !changed.has('Pod') ? (slimPod(object as Pod) as UnknownObject) : object))
}

function slimPod(pod: Pod): Pod {
  const { spec, status } = pod
  // The flags of the control plane are in its mirror pods.
  if (!spec || isMirrorPod(pod)) return pod
  const [initContainerStatuses, containerStatuses] = [
    status?.initContainerStatuses?.map(slimStatus),
    status?.containerStatuses?.map(slimStatus),
  ]
  return { ...pod, spec: slimSpec(spec), status: { ...status, initContainerStatuses, containerStatuses } }
}

/** Returns the spec without the settings that matter only inside its containers. */
export function slimSpec(spec: PodSpec): PodSpec {
  const volumes = spec.volumes?.filter((each) => !(each.projected ?? each.configMap ?? each.secret ?? each.downwardAPI ?? each.emptyDir))
  return {
    ...spec,
    automountServiceAccountToken: false,
    volumes: volumes?.length ? volumes : undefined,
    initContainers: spec.initContainers?.map(slimContainer),
    containers: spec.containers.map(slimContainer),
    ephemeralContainers: spec.ephemeralContainers?.map(slimContainer),
  }
}

function slimContainer<C extends Container>(container: C): C {
  return {
    ...container,
    command: undefined,
    args: undefined,
    env: undefined,
    envFrom: undefined,
    livenessProbe: undefined,
    volumeMounts: undefined,
  }
}

function slimStatus(status: ContainerStatus): ContainerStatus {
  return { ...status, volumeMounts: undefined }
}
