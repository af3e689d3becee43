/** Leaves out the objects and fields that cannot affect an outcome, because a simulation parses and compares them many times. */
import { keyOf, type KubeObject, type UnknownObject } from '../api/object.js'
import { isMirrorPod } from '../api/pods/pod-state.js'
import type { Container, ContainerStatus, Pod, PodSpec } from '../api/types/core-v1.js'
import { serviceNameLabel } from '../api/well-known.js'
import { objectsOfKind } from '../copy/copy.js'
import { modelPods } from './admission/models.js'
import { podPolicies } from '../copy/policies/policies.js'
import { servedWebhooks } from './explain/shared-services.js'
import { shutdownScript } from './shutdown.js'

const unusedKinds = ['ConfigMap', 'Endpoints', 'Event', 'Ingress', 'IPAddress', 'Lease', 'NetworkPolicy', 'Secret']

/** Returns the objects that matter, with slim pods. The objects that `manifests` may change or need stay whole. */
export function essentialsOf(objects: readonly UnknownObject[], manifests: readonly UnknownObject[]): UnknownObject[] {
  const used = usedObjects(objects, manifests).map(withShutdownScript)
  if (manifests.some(({ kind }) => kind === 'Pod')) return used
  // A policy can read any field of a sidecar, which a new pod takes from its model.
  const hasPolicies = podPolicies([...objects, ...manifests]).length > 0
  const whole = modelPods(hasPolicies ? objectsOfKind<Pod>(used, 'v1', 'Pod') : [])
  return used.map((object) => (object.kind === 'Pod' && !whole.has(object as Pod) ? (slimPod(object as Pod) as UnknownObject) : object))
}

export function usedObjects(objects: readonly UnknownObject[], manifests: readonly UnknownObject[] = []): UnknownObject[] {
  const services = new Set(servedWebhooks([...objects, ...manifests]).map(({ service }) => service))
  const changed = new Set(manifests.map(({ kind }) => kind))
  const isUsed = ({ kind = '', metadata }: KubeObject): boolean => {
    if (changed.has(kind)) return true
    if (kind === 'Service') return services.has(keyOf({ metadata }))
    if (kind === 'EndpointSlice') return services.has(`${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`)
    return !unusedKinds.includes(kind)
  }
  return objects.filter(isUsed)
}

function withShutdownScript(object: UnknownObject): UnknownObject {
  const script = object.kind === 'Pod' && shutdownScript(object as Pod)
  return script ? { ...object, metadata: { ...object.metadata, annotations: { ...script, ...object.metadata.annotations } } } : object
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
  const { livenessProbe } = container
  return {
    ...container,
    command: undefined,
    args: undefined,
    env: undefined,
    envFrom: undefined,
    // Pod Security checks the host of a probe.
    livenessProbe: (livenessProbe?.httpGet ?? livenessProbe?.tcpSocket)?.host ? livenessProbe : undefined,
    volumeMounts: undefined,
  }
}

function slimStatus(status: ContainerStatus): ContainerStatus {
  return { ...status, volumeMounts: undefined }
}
