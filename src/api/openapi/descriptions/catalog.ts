/** The descriptions of each API package. They are functions, so that they use no memory until a document is built. */
import { authentication, authorization, certificates, rbac } from './access.js'
import { admission } from './admission.js'
import { apps } from './apps.js'
import { autoscalingOne, autoscalingTwo } from './autoscaling.js'
import { batch } from './batch.js'
import { containers } from './core/containers.js'
import { nodes } from './core/nodes.js'
import { others } from './core/others.js'
import { pods } from './core/pods.js'
import { scheduling as placement } from './core/scheduling.js'
import { services } from './core/services.js'
import { storage } from './core/storage.js'
import { storageDrivers } from './core/storage-drivers.js'
import { volumes } from './core/volumes.js'
import { commonFields, type Descriptions, type TypeDescription } from './description.js'
import { devices } from './devices.js'
import { serverDiscovery } from './discovery.js'
import { extensions, registration } from './extensions.js'
import { intOrString, meta, quantity, rawExtension } from './meta.js'
import { discovery, networking } from './networking.js'
import { coordination, events, flowControl, node, policy, scheduling } from './policy.js'
import { storageClasses } from './storage-classes.js'
import { podGroups } from './pod-groups.js'
import { storageMigration } from './storage-migration.js'

const packages: Readonly<Record<string, readonly (() => Descriptions)[]>> = {
  'io.k8s.api.admissionregistration.v1': [admission],
  'io.k8s.api.apps.v1': [apps],
  'io.k8s.api.authentication.v1': [authentication],
  'io.k8s.api.authorization.v1': [authorization],
  'io.k8s.api.autoscaling.v1': [autoscalingOne],
  'io.k8s.api.autoscaling.v2': [autoscalingTwo],
  'io.k8s.api.batch.v1': [batch],
  'io.k8s.api.certificates.v1': [certificates],
  'io.k8s.api.coordination.v1': [coordination],
  'io.k8s.api.core.v1': [pods, containers, placement, volumes, storageDrivers, storage, nodes, services, others],
  'io.k8s.api.discovery.v1': [discovery],
  'io.k8s.api.events.v1': [events],
  'io.k8s.api.flowcontrol.v1': [flowControl],
  'io.k8s.api.networking.v1': [networking],
  'io.k8s.api.node.v1': [node],
  'io.k8s.api.policy.v1': [policy],
  'io.k8s.api.rbac.v1': [rbac],
  'io.k8s.api.resource.v1': [devices],
  'io.k8s.api.scheduling.v1': [scheduling, podGroups],
  'io.k8s.api.storage.v1': [storageClasses],
  'io.k8s.api.storagemigration.v1': [storageMigration],
  'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1': [extensions],
  'io.k8s.apimachinery.pkg.api.resource': [quantity],
  'io.k8s.apimachinery.pkg.apis.meta.v1': [meta, serverDiscovery],
  'io.k8s.apimachinery.pkg.runtime': [rawExtension],
  'io.k8s.apimachinery.pkg.util.intstr': [intOrString],
  'io.k8s.kube-aggregator.pkg.apis.apiregistration.v1': [registration],
}

/** Caches the descriptions of each package while one document is built. */
export class Catalog {
  readonly #read = new Map<string, Descriptions>()

  /** Returns the description for an OpenAPI type name such as "io.k8s.api.core.v1.Pod". */
  type(id: string): string | undefined {
    const kind = /\.(\w+)List$/.exec(id)?.[1]
    return this.#find(id)?.[0] ?? (kind && `A list of ${kind} objects.`)
  }

  field(id: string, name: string): string | undefined {
    const own = this.#find(id)?.[1]
    return own && Object.hasOwn(own, name) ? own[name] : Object.hasOwn(commonFields, name) ? commonFields[name] : undefined
  }

  #find(id: string): TypeDescription | undefined {
    const dot = id.lastIndexOf('.')
    const path = id.slice(0, dot)
    let descriptions = this.#read.get(path)
    if (!descriptions) {
      descriptions = Object.assign({}, ...(packages[path] ?? []).map((make) => make())) as Descriptions
      this.#read.set(path, descriptions)
    }
    const name = id.slice(dot + 1)
    return Object.hasOwn(descriptions, name) ? descriptions[name] : undefined
  }
}

/** Every type described, by its OpenAPI name. For the test that compares them with the schemas. */
export function describedTypes(): Map<string, TypeDescription> {
  const found = new Map<string, TypeDescription>()
  for (const [path, makers] of Object.entries(packages))
    for (const make of makers) for (const [name, description] of Object.entries(make())) found.set(`${path}.${name}`, description)
  return found
}
