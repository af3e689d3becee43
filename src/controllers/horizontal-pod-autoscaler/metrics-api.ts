/** Clients for the resource, custom and external metrics APIs. */
import type { LabelSelector } from '../../api/types/meta-v1.js'
import type { CrossVersionObjectReference } from '../../api/types/autoscaling-v2.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import { parseApiVersion } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import { quantityMilliValue } from '../../api/quantity.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { parseResponse } from '../../client/rest-client.js'
import type { PodMetric } from './replicas.js'

interface PodMetricsList {
  readonly items?: readonly {
    readonly metadata: { readonly name?: string }
    readonly timestamp: string
    readonly window: string
    readonly containers?: readonly { readonly name: string; readonly usage: Readonly<Record<string, string>> }[]
  }[]
}

interface MetricValueList {
  readonly items?: readonly {
    readonly describedObject?: { readonly name?: string }
    readonly timestamp?: string
    readonly windowSeconds?: number
    readonly value: string
  }[]
}

/** Queries a metrics API. An error names the API and, as in client-go, also the request if the server gave no details. */
async function fetchMetrics<T>(
  client: Client,
  { api, path, what }: { api: 'resource' | 'custom' | 'external'; path: string; what: string },
  query: Readonly<Record<string, string>>,
): Promise<T> {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString()
  try {
    return parseResponse<T>(
      await client.raw({ method: 'GET', path: text ? `${path}?${text}` : path, headers: { accept: 'application/json' } }),
    )
  } catch (error) {
    const isExplained = !(error instanceof StatusError) || error.status.details !== undefined
    const why = isExplained ? messageOf(error) : `${messageOf(error)} (get ${what})`
    throw new Error(`unable to fetch metrics from ${api} metrics API: ${why}`)
  }
}

/** Returns each pod's usage of a resource, for one container or all. Pods with an unmeasured container are omitted. */
export async function resourceUsage(
  client: Client,
  { namespace, selector, resource, container }: { namespace: string; selector: string; resource: string; container?: string },
): Promise<Map<string, PodMetric>> {
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`
  const list = await fetchMetrics<PodMetricsList>(
    client,
    { api: 'resource', path, what: 'pods.metrics.k8s.io' },
    { labelSelector: selector },
  )
  if (!list.items?.length) throw new Error('no metrics returned from resource metrics API')
  const found = new Map<string, PodMetric>()
  for (const { metadata, timestamp, window, containers = [] } of list.items) {
    const concerned = container === undefined ? containers : containers.filter(({ name }) => name === container)
    const uses = concerned.map(({ usage }) => usage[resource])
    if (uses.length === 0 || uses.some((use) => use === undefined)) continue
    const value = uses.reduce((sum, use) => sum + quantityMilliValue(use), 0)
    found.set(metadata.name ?? '', { value, atMs: Date.parse(timestamp), windowMs: secondsOf(window) * 1000 })
  }
  return found
}

export async function podsMetric(
  client: Client,
  { namespace, selector, metric, metricSelector }: { namespace: string; selector: string; metric: string; metricSelector?: LabelSelector },
): Promise<Map<string, PodMetric>> {
  const path = `/apis/custom.metrics.k8s.io/v1beta2/namespaces/${namespace}/pods/*/${metric}`
  const from = { api: 'custom', path, what: 'pods.custom.metrics.k8s.io *' } as const
  const list = await fetchMetrics<MetricValueList>(client, from, {
    labelSelector: selector,
    metricLabelSelector: selectorText(metricSelector),
  })
  const found = new Map<string, PodMetric>()
  for (const { describedObject, timestamp, windowSeconds = 60, value } of list.items ?? [])
    found.set(describedObject?.name ?? '', {
      value: quantityMilliValue(value),
      atMs: Date.parse(timestamp ?? ''),
      windowMs: windowSeconds * 1000,
    })
  if (found.size === 0) throw new Error('no metrics returned from custom metrics API')
  return found
}

/** Returns an object's metric in milli-units. `resource` is the object's resource name, such as "deployments". */
export async function objectMetric(
  client: Client,
  of: { namespace: string; object: CrossVersionObjectReference; resource: string; metric: string; metricSelector?: LabelSelector },
): Promise<number> {
  const { group } = parseApiVersion(of.object.apiVersion ?? 'v1')
  const what = group ? `${of.resource}.${group}` : of.resource
  const path = `/apis/custom.metrics.k8s.io/v1beta2/namespaces/${of.namespace}/${what}/${of.object.name}/${of.metric}`
  const from = { api: 'custom', path, what: `${what}.custom.metrics.k8s.io ${of.object.name}` } as const
  const list = await fetchMetrics<MetricValueList>(client, from, { metricLabelSelector: selectorText(of.metricSelector) })
  const [first] = list.items ?? []
  if (!first) throw new Error('no metrics returned from custom metrics API')
  return quantityMilliValue(first.value)
}

export async function externalMetric(
  client: Client,
  { namespace, metric, metricSelector }: { namespace: string; metric: string; metricSelector?: LabelSelector },
): Promise<number> {
  const path = `/apis/external.metrics.k8s.io/v1beta1/namespaces/${namespace}/${metric}`
  const from = { api: 'external', path, what: `${metric}.external.metrics.k8s.io` } as const
  const list = await fetchMetrics<MetricValueList>(client, from, { labelSelector: selectorText(metricSelector) })
  if (!list.items?.length) throw new Error('no metrics returned from external metrics API')
  return list.items.reduce((sum, { value }) => sum + quantityMilliValue(value), 0)
}

function selectorText(selector: LabelSelector | undefined): string {
  return selector ? labelSelectorOf(selector).text : ''
}

/** Parses a duration such as "30s" or "1m30s". */
function secondsOf(text: string): number {
  let seconds = 0
  for (const [, amount, unit] of text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g))
    seconds += Number(amount) * ({ ms: 0.001, s: 1, m: 60, h: 3600 }[unit as 'ms' | 's' | 'm' | 'h'] ?? 0)
  return seconds
}
