/** Implements get and list for the metrics.k8s.io API, with label selectors. */
import type { KubeObject } from '../api/object.js'
import { notFound } from '../api/status.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import type { PodUsage, UsageSource } from './usage.js'

export const group = 'metrics.k8s.io'
/** The served versions, whose objects are identical. */
export const versions = ['v1', 'v1beta1']
const verbs = ['get', 'list']

export const metricsResources = [
  { name: 'nodes', singularName: '', namespaced: false, kind: 'NodeMetrics', verbs },
  { name: 'pods', singularName: '', namespaced: true, kind: 'PodMetrics', verbs },
]

export interface MetricsRequest {
  readonly version: string
  readonly resource: 'nodes' | 'pods'
  readonly namespace: string
  readonly name: string
}

/** Returns undefined if the path is not a resource of this API group. */
export function metricsRequestOf(path: string): MetricsRequest | undefined {
  const [, version = '', namespace = '', resource, name = ''] =
    /^\/apis\/metrics\.k8s\.io\/(v1|v1beta1)(?:\/namespaces\/([^/]+))?\/(nodes|pods)(?:\/([^/]+))?$/.exec(path) ?? []
  if (!resource || (resource === 'nodes' && namespace !== '') || (resource === 'pods' && name !== '' && namespace === '')) return undefined
  return { version, resource: resource as MetricsRequest['resource'], namespace, name }
}

/** The selector applies to the labels of the Nodes and Pods. Throws StatusError. */
export async function answerMetrics(
  store: UsageSource,
  client: Client,
  { version, resource, namespace, name }: MetricsRequest,
  labelSelector: string,
): Promise<object> {
  const chosen = labelSelector === '' ? undefined : await namesOf(client, resource, namespace, labelSelector)
  const items = (resource === 'nodes' ? nodeMetrics(store) : store.pods().map(podMetrics)).filter(
    ({ metadata }) =>
      (namespace === '' || metadata.namespace === namespace) && (chosen?.has(`${metadata.namespace ?? ''}/${metadata.name}`) ?? true),
  )
  const apiVersion = `${group}/${version}`
  const kind = resource === 'nodes' ? 'NodeMetrics' : 'PodMetrics'
  if (name === '') return { kind: `${kind}List`, apiVersion, metadata: {}, items }
  const found = items.find(({ metadata }) => metadata.name === name)
  if (!found) throw notFound({ group, resource }, namespace === '' ? name : `${namespace}/${name}`)
  return { kind, apiVersion, ...found }
}

async function namesOf(client: Client, resource: 'nodes' | 'pods', namespace: string, labelSelector: string): Promise<ReadonlySet<string>> {
  const { items } = await client
    .resource<KubeObject>(resources[resource], { metadataOnly: true })
    .list({ labelSelector, ...(namespace === '' ? {} : { namespace }) })
  return new Set(items.map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name}`))
}

interface Item {
  readonly metadata: { readonly name: string; readonly namespace?: string }
}

function nodeMetrics(store: UsageSource): Item[] {
  return store.nodes().flatMap((name) => {
    const usage = store.node(name)
    return usage ? [{ metadata: { name }, ...usage }] : []
  })
}

function podMetrics({ namespace, name, ...usage }: PodUsage): Item {
  return { metadata: { name, namespace }, ...usage }
}
