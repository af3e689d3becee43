/**
 * Infers the objects without which the API server would reject a replacement pod or assign an address twice. If the source lists a kind
 * completely, an object that it lacks is really missing, and stays so.
 */
import { splitKey, type UnknownObject } from '../../api/object.js'
import type { Namespace, Pod, Service } from '../../api/types/core-v1.js'
import { ipAddressObject } from '../../apiserver/allocators/cluster-ip.js'
import { type Draft, typeOf } from './draft.js'
import { ownerTemplateOf, podSpecOf } from './templates.js'
import { addressesOf } from '../../apiserver/allocators/service-allocator.js'

export function seedPrerequisites(draft: Draft, manifests: readonly UnknownObject[], listedKinds: readonly string[]): void {
  inferServiceAccounts(draft, manifests)
  inferPriorityClasses(draft)
  if (!listedKinds.includes('RuntimeClass') && draft.list('node.k8s.io/v1/RuntimeClass').length === 0) inferRuntimeClasses(draft)
  seedNamespaces(draft)
  for (const {
    metadata: { namespace = '', name = '' },
    spec,
  } of draft.list<Service>('v1/Service'))
    for (const address of addressesOf(spec)) draft.infer(ipAddressObject(address, { namespace, name }))
}

/** The stand-in of a webhook admits every request if its Service is an external name. */
export function inferWebhookServices(draft: Draft, keys: readonly string[]): void {
  const spec = { type: 'ExternalName', externalName: 'stand-in.invalid', sessionAffinity: 'None' }
  for (const key of keys) draft.infer({ apiVersion: 'v1', kind: 'Service', metadata: splitKey(key), spec })
}

function inferServiceAccounts(draft: Draft, manifests: readonly UnknownObject[]): void {
  const defaults = draft.list('v1/ServiceAccount').filter(({ metadata }) => metadata.name === 'default')
  const listed = new Set(defaults.map(({ metadata }) => metadata.namespace))
  const accounts = manifests.filter((object) => typeOf(object) === 'v1/ServiceAccount')
  const applied = new Set(accounts.map(({ metadata }) => `${metadata.namespace || 'default'}/${metadata.name}`))
  for (const object of [...draft.all(), ...manifests]) {
    const spec = podSpecOf(object)
    const namespace = object.metadata.namespace || 'default'
    const name = spec?.serviceAccountName || 'default'
    if (spec && !listed.has(namespace) && !applied.has(`${namespace}/${name}`))
      draft.infer({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace, name } })
  }
}

function inferPriorityClasses(draft: Draft): void {
  if (draft.get('scheduling.k8s.io/v1/PriorityClass', 'system-node-critical')) return
  const pods = draft.list<Pod>('v1/Pod').filter(({ spec }) => spec?.priorityClassName && !spec.priorityClassName.startsWith('system-'))
  const defaulted = pods.find((pod) => {
    const template = ownerTemplateOf(draft, pod)
    return template && !template.spec?.priorityClassName
  })
  for (const { spec } of pods)
    draft.infer({
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name: spec?.priorityClassName },
      value: spec?.priority ?? 0,
      preemptionPolicy: spec?.preemptionPolicy ?? 'PreemptLowerPriority',
      globalDefault: spec?.priorityClassName === defaulted?.spec?.priorityClassName || undefined,
    })
}

function inferRuntimeClasses(draft: Draft): void {
  for (const { spec } of draft.list<Pod>('v1/Pod')) {
    if (!spec?.runtimeClassName) continue
    const overhead = spec.overhead && { podFixed: spec.overhead }
    draft.infer({
      apiVersion: 'node.k8s.io/v1',
      kind: 'RuntimeClass',
      metadata: { name: spec.runtimeClassName },
      handler: 'inferred',
      overhead,
    })
  }
}

function seedNamespaces(draft: Draft): void {
  for (const namespace of draft.list<Namespace>('v1/Namespace')) {
    // OpenShift fills in the security context of a new pod before Pod Security admission checks it. A copy does not.
    const { 'pod-security.kubernetes.io/enforce': level = 'privileged', ...labels } = namespace.metadata.labels ?? {}
    if (level === 'restricted' && namespace.metadata.annotations?.['openshift.io/sa.scc.uid-range'])
      draft.put({ ...namespace, metadata: { ...namespace.metadata, labels } })
  }
  for (const name of new Set(draft.all().flatMap(({ metadata }) => metadata.namespace || [])))
    draft.infer<Namespace>({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
      spec: { finalizers: ['kubernetes'] },
      status: { phase: 'Active' },
    })
}
