/**
 * The cluster as checks read it. Each kind is listed once, however many checks ask. Contents of Secrets are never read: their names are
 * enough.
 */
import { keyOf, type KubeObject, type TypedResource } from '../api/object.js'
import { builtinResource } from '../api/registry.js'
import { StatusError } from '../api/status.js'
import type { Event, Pod } from '../api/types/core-v1.js'
import type { Client } from '../client/client.js'
import { listAll } from '../client/list-all.js'
import { resources } from '../client/resources.js'
import type { Subject } from './subject.js'

/** Enough for the exception above a stack trace. */
const logLines = 50

export interface ClusterView {
  readonly nowMs: number
  /** Every object of a kind, of the chosen namespace where there is one; empty where the API server does not serve the kind. Throws StatusError Forbidden. */
  list<T extends KubeObject>(of: TypedResource<T>): Promise<readonly T[]>
  /** "namespace/name" of the same, read without their contents. */
  names(of: TypedResource<KubeObject>): Promise<ReadonlySet<string>>
  /** The objects of a kind that are being deleted, with only their names, finalizers and deletion times. */
  terminating(of: TypedResource<KubeObject>): Promise<readonly KubeObject[]>
  /** Newest first. */
  eventsOf(subject: Subject): Promise<readonly Event[]>
  /** The last lines that a container has written; empty when they cannot be had. `previous`: of the run before this one. */
  lastLines(pod: Pod, container: string, options?: { readonly previous?: boolean }): Promise<readonly string[]>
  /** A GET outside of the resources: /readyz?verbose. */
  text(path: string): Promise<{ readonly status: number; readonly body: string }>
}

export interface ClusterViewOptions {
  readonly nowMs: number
  /** Default: all of them. */
  readonly namespace?: string
}

export function viewCluster(client: Client, { nowMs, namespace }: ClusterViewOptions): ClusterView {
  const lists = new Map<string, Promise<readonly KubeObject[]>>()
  const scope = namespace === undefined ? {} : { namespace }
  const once = <T extends KubeObject>(of: TypedResource<T>, metadataOnly: boolean): Promise<readonly T[]> => {
    const name = `${of.group}/${of.resource}/${metadataOnly}`
    const known = lists.get(name) ?? listIfServed(client, of, { metadataOnly, ...(builtinResource(of)?.namespaced ? scope : {}) })
    lists.set(name, known)
    return known as Promise<readonly T[]>
  }
  let events: Promise<ReadonlyMap<string, readonly Event[]>> | undefined
  return {
    nowMs,
    list: (of) => once(of, false),
    names: async (of) => new Set((await once(of, true)).map(keyOf)),
    terminating: async (of) =>
      (await once(of, true)).flatMap(({ metadata: { namespace = '', name = '', finalizers = [], deletionTimestamp } }) =>
        deletionTimestamp ? [{ metadata: { namespace, name, finalizers, deletionTimestamp } }] : [],
      ),
    eventsOf: async (subject) => {
      events ??= once(resources.events, false).then(bySubject)
      return (await events).get(subjectKey(subject)) ?? []
    },
    lastLines: async ({ metadata }, container, { previous = false } = {}) => {
      const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log`
      const query = `container=${encodeURIComponent(container)}&tailLines=${logLines}${previous ? '&previous=true' : ''}`
      const answer = await client.raw({ method: 'GET', path: `${path}?${query}` }).catch(() => undefined)
      return answer?.status === 200 ? linesOf(answer.body) : []
    },
    text: async (path) => {
      const { status, body } = await client.raw({ method: 'GET', path })
      return { status, body: new TextDecoder().decode(body) }
    },
  }
}

async function listIfServed<T extends KubeObject>(
  client: Client,
  of: TypedResource<T>,
  { metadataOnly, ...scope }: { readonly metadataOnly: boolean; readonly namespace?: string },
): Promise<readonly T[]> {
  try {
    return (await listAll(client.resource(of, { metadataOnly }), scope)).items
  } catch (error) {
    // Older clusters, and those without an add-on, do not know every kind. Every cluster serves the core group.
    if (error instanceof StatusError && error.code === 404 && of.group !== '') return []
    throw error
  }
}

const subjectKey = ({ kind, namespace, name }: Subject) => `${kind}/${namespace}/${name}`

function bySubject(events: readonly Event[]): ReadonlyMap<string, readonly Event[]> {
  const found = new Map<string, Event[]>()
  for (const event of events.toSorted((a, b) => seenAt(b).localeCompare(seenAt(a)))) {
    const { kind = '', namespace = '', name = '' } = event.involvedObject
    const key = subjectKey({ kind, namespace, name })
    const known = found.get(key)
    if (known) known.push(event)
    else found.set(key, [event])
  }
  return found
}

/** When it happened last, as the API writes times. */
export const seenAt = ({ series, lastTimestamp, eventTime, metadata }: Event): string =>
  series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? ''

const linesOf = (body: Uint8Array) =>
  new TextDecoder()
    .decode(body)
    .split('\n')
    .filter((line) => line.trim() !== '')
