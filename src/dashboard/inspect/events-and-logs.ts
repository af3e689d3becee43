/** Fetches the events and the logs of the selected object. */
import { stripVTControlCharacters } from 'node:util'
import type { Event } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import { parseResponse } from '../../client/rest-client.js'
import type { LocalCluster } from '../../local/cluster.js'
import type { EventView, Subject } from '../model.js'
import { responseError } from '../observe/response-error.js'
import type { Picture } from '../view/picture.js'
import { podOf } from './details.js'

const timeoutMs = 5_000
const eventsMax = 30
const logLines = 200
const logBytesMax = 256 * 1024

/** Returns the newest events first. */
export async function eventsOf(subject: Subject, picture: Picture): Promise<EventView[]> {
  requireApi(picture, 'Events')
  const mirror = subject.kind === 'Component' ? podOf(subject, picture)?.metadata : undefined
  const { kind, namespace, name } = mirror ? { kind: 'Pod', namespace: 'kube-system', name: mirror.name ?? '' } : subject
  const escaped = (value: string): string => value.replace(/[\\,=]/g, '\\$&')
  const query = new URLSearchParams({ fieldSelector: `involvedObject.kind=${escaped(kind)},involvedObject.name=${escaped(name)}` })
  // The events of a cluster-scoped object are in the default namespace.
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace || 'default')}/events?${query}`
  const { items } = parseResponse<{ items: Event[] | null }>(await picture.cache.client.raw({ method: 'GET', path, timeoutMs }))
  return (items ?? [])
    .map(eventView)
    .toSorted((a, b) => b.atMs - a.atMs)
    .slice(0, eventsMax)
}

function eventView({ metadata, type, reason = '', message = '', count, series, lastTimestamp, eventTime }: Event): EventView {
  const atMs = Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '') || 0
  return { atMs, isWarning: type === 'Warning', reason, message, count: series?.count ?? count ?? 1 }
}

/** The logs of a local cluster's nodes, components and processes come from their files, so they are readable while the API is down. */
export async function logsOf(subject: Subject, container: string, picture: Picture, local: LocalCluster | undefined): Promise<string> {
  const text = local && subject.kind !== 'Pod' ? await localLog(local, subject.name) : await podLog(subject, container, picture)
  return stripVTControlCharacters(text.slice(-logBytesMax)).replaceAll('\r\n', '\n')
}

async function podLog(subject: Subject, container: string, picture: Picture): Promise<string> {
  requireApi(picture, 'Pod logs')
  const pod = podOf(subject, picture)
  if (!pod) throw new QuorateError('NoLog', `${subject.kind} ${subject.name} has no pod whose logs can be read`)
  if (!pod.spec?.nodeName) throw new QuorateError('NoLog', 'The pod has no logs, because it is not scheduled to a node')
  const [namespace, name] = [pod.metadata.namespace, pod.metadata.name].map((part) => encodeURIComponent(part ?? ''))
  const query = new URLSearchParams({
    container: container || (pod.spec.containers[0]?.name ?? ''),
    tailLines: String(logLines),
    limitBytes: String(logBytesMax),
  })
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`
  const { status, body } = await picture.cache.client.raw({ method: 'GET', path, timeoutMs })
  if (status !== 200) throw new QuorateError('NoLog', `cannot read the logs: ${responseError({ status, body })}`)
  return new TextDecoder().decode(body)
}

function requireApi({ api }: Picture, what: string): void {
  if (api.state === 'down') throw new QuorateError('NotReady', `${what} are not available while the API is down`)
}

async function localLog(cluster: LocalCluster, target: string): Promise<string> {
  const lines: string[] = []
  await cluster.logs({ target, tail: logLines, follow: false, signal: AbortSignal.timeout(5_000), write: (text) => lines.push(text) })
  return lines.join('')
}
