/** The checks' read-only view of a cluster. Each kind is listed once and cached. By default, only the metadata of Secrets is read. */
import { keyOf, type KubeObject, type TypedResource } from '../api/object.js'
import { builtinResource } from '../api/registry.js'
import { ignoreNotFound, StatusError } from '../api/status.js'
import type { Event, Pod } from '../api/types/core-v1.js'
import { type Client, ConnectionError } from '../client/client.js'
import { listAll } from '../client/list-all.js'
import { resources } from '../client/resources.js'
import type { Subject } from './subject.js'
import { asKlogText } from './json-log.js'

/** Enough for the exception above a stack trace. */
export const logLines = 50
/** A request that the API server forwards to a kubelet hangs if a firewall drops its packets. */
export const kubeletTimeoutMs = 3_000

export interface ClusterView {
  readonly nowMs: number
  /** The namespace that the report is about, if it is limited to one. */
  readonly namespace?: string | undefined
  /**
   * Lists a kind in all namespaces, or in the selected one if the user may read no more. Returns an empty list if the kind is not served.
   * Throws StatusError Forbidden.
   */
  list<T extends KubeObject>(of: TypedResource<T>): Promise<readonly T[]>
  /** Returns the "namespace/name" of each object, without reading its contents. */
  names(of: TypedResource<KubeObject>): Promise<ReadonlySet<string>>
  /** Lists the metadata of a kind's objects. */
  metadata(of: TypedResource<KubeObject>): Promise<readonly KubeObject[]>
  /** The names of a Secret's keys, as far as its managedFields show them. No value is read. */
  secretKeys(namespace: string, name: string): Promise<readonly string[]>
  /** Present only with --read-secrets. */
  readonly secretData?: SecretData | undefined
  /** True with --show-values. */
  readonly showsValues?: boolean | undefined
  /** The objects of a kind that are being deleted, with only their names, finalizers and deletion times. */
  terminating(of: TypedResource<KubeObject>): Promise<readonly KubeObject[]>
  /** Returns an object's events, newest first. */
  eventsOf(subject: Subject): Promise<readonly Event[]>
  /** Returns the last lines of a container's log, or none if it is unavailable. `previous` selects the previous run. */
  lastLines(pod: Pod, container: string, options?: { readonly previous?: boolean }): Promise<readonly string[]>
  /** Returns a part of a container's log with the time of each line, or undefined if it is unavailable. */
  timedLog(pod: Pod, container: string, window: LogWindow): Promise<readonly TimedLine[] | undefined>
  /** Sends a GET request to a path such as /readyz?verbose. */
  text(path: string): Promise<TextResponse>
  /** Sends a GET that the API server forwards, as to a kubelet. Returns undefined if no response arrives in time. */
  forwarded(path: string): Promise<TextResponse | undefined>
  readonly local?: LocalAccess | undefined
  /** The samples, limits and failed reads that may hide a failure. Checks add to it, and each entry makes the diagnosis incomplete. */
  readonly unseen: NotChecked[]
}

/** A check that could not run, or could not read everything. */
export interface NotChecked {
  readonly check: string
  readonly why: string
}

/** The last lines of a log, or its first bytes from a time onward. The time defaults to the start of the log. */
export type LogWindow = ({ readonly tailLines: number } | { readonly limitBytes: number; readonly sinceTime?: string }) & {
  readonly previous?: true
}

export interface TimedLine {
  readonly ms: number
  readonly text: string
}

/** Returns the decoded values of a Secret, or none if it does not exist. Throws StatusError Forbidden. */
export type SecretData = (namespace: string, name: string) => Promise<ReadonlyMap<string, Buffer>>

export interface TextResponse {
  readonly status: number
  readonly body: string
}

/** The user's access to the cluster's hosts, which suggested commands can use. */
export interface LocalAccess {
  /** The name of the `quorate up` cluster. */
  readonly cluster: string | undefined
  /** Returns the command that runs a script on a node, or undefined if the doctor has no shell there. */
  commandOn(node: string, script: string): string | undefined
}

export interface ClusterViewOptions {
  readonly nowMs: number
  readonly namespace?: string
  readonly local?: LocalAccess
  readonly readsSecrets?: boolean
  readonly showsValues?: boolean
}

export function viewCluster(client: Client, { nowMs, namespace, local, readsSecrets, showsValues }: ClusterViewOptions): ClusterView {
  const lists = new Map<string, Promise<readonly KubeObject[]>>()
  const once = <T extends KubeObject>(of: TypedResource<T>, metadataOnly: boolean): Promise<readonly T[]> => {
    const name = `${of.group}/${of.resource}/${metadataOnly}`
    const known = lists.get(name) ?? listWidely(client, of, metadataOnly, namespace)
    lists.set(name, known)
    return known as Promise<readonly T[]>
  }
  const responses = new Map<string, Promise<TextResponse | undefined>>()
  const forwarded: ClusterView['forwarded'] = (path) => {
    const known = responses.get(path) ?? readForwarded(client, path)
    responses.set(path, known)
    return known
  }
  const logs = new Map<string, Promise<readonly string[]>>()
  const secrets = new Map<string, ReturnType<SecretData>>()
  const secretData: SecretData = (inNamespace, name) => {
    const key = `${inNamespace}/${name}`
    const known = secrets.get(key) ?? readSecret(client, inNamespace, name)
    secrets.set(key, known)
    return known
  }
  let events: Promise<ReadonlyMap<string, readonly Event[]>> | undefined
  return {
    nowMs,
    namespace,
    local,
    showsValues,
    list: (of) => once(of, false),
    names: async (of) => new Set((await once(of, true)).map(keyOf)),
    metadata: (of) => once(of, true),
    secretKeys: async (namespace, name) => {
      const secret = (await once(resources.secrets, true)).find((each) => keyOf(each) === `${namespace}/${name}`)
      const fields = (secret?.metadata.managedFields ?? []).flatMap(({ fieldsV1 }) => {
        const owned = (fieldsV1 ?? {}) as Readonly<Record<string, object | undefined>>
        return Object.keys({ ...owned['f:data'], ...owned['f:stringData'] })
      })
      return [...new Set(fields)].filter((field) => field.startsWith('f:')).map((field) => field.slice('f:'.length))
    },
    secretData: readsSecrets ? secretData : undefined,
    terminating: async (of) =>
      (await once(of, true)).flatMap(({ metadata: { namespace = '', name = '', finalizers = [], deletionTimestamp } }) =>
        deletionTimestamp ? [{ metadata: { namespace, name, finalizers, deletionTimestamp } }] : [],
      ),
    eventsOf: async (subject) => {
      events ??= once(resources.events, false).then(bySubject)
      return (await events).get(subjectKey(subject)) ?? []
    },
    lastLines: ({ metadata }, container, { previous = false } = {}) => {
      const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log`
      const query = `container=${encodeURIComponent(container)}&tailLines=${logLines}${previous ? '&previous=true' : ''}`
      const url = `${path}?${query}`
      const known = logs.get(url) ?? readLog(client, url)
      logs.set(url, known)
      return known
    },
    text: async (path) => {
      const { status, body } = await client.raw({ method: 'GET', path })
      return { status, body: new TextDecoder().decode(body) }
    },
    forwarded,
    timedLog: async ({ metadata }, container, window) => {
      const query = Object.entries({ container, ...window, timestamps: true }).map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
      const response = await forwarded(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log?${query.join('&')}`)
      return response?.status === 200 ? timedLinesOf(response.body) : undefined
    },
    unseen: [],
  }
}

async function readSecret(client: Client, namespace: string, name: string): ReturnType<SecretData> {
  const secret = await ignoreNotFound(client.resource(resources.secrets).get(namespace, name))
  return new Map(Object.entries(secret?.data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64')]))
}

async function readLog(client: Client, path: string): Promise<readonly string[]> {
  const answer = await client.raw({ method: 'GET', path, timeoutMs: kubeletTimeoutMs }).catch(() => undefined)
  return answer?.status === 200 ? linesOf(answer.body).map(asKlogText) : []
}

function timedLinesOf(log: string): readonly TimedLine[] {
  return log.split('\n').flatMap((line) => {
    const [time = '', text = ''] = line.split(/ (.*)/s)
    const ms = Date.parse(time)
    return ms ? [{ ms, text }] : []
  })
}

async function readForwarded(client: Client, path: string): Promise<TextResponse | undefined> {
  try {
    const { status, body } = await client.raw({ method: 'GET', path, timeoutMs: kubeletTimeoutMs })
    return { status, body: new TextDecoder().decode(body) }
  } catch (error) {
    if (error instanceof ConnectionError) return undefined
    throw error
  }
}

/** A bundle of an earlier release has only the lists of the selected namespace, and responds to the others with 501. */
async function listWidely<T extends KubeObject>(
  client: Client,
  of: TypedResource<T> & { readonly namespaced?: boolean },
  metadataOnly: boolean,
  namespace: string | undefined,
): Promise<readonly T[]> {
  try {
    return await listIfServed(client, of, { metadataOnly })
  } catch (error) {
    const isOutOfReach = error instanceof StatusError && (error.code === 403 || error.code === 501)
    if (!isOutOfReach || namespace === undefined || !(builtinResource(of) ?? of).namespaced) throw error
    return listIfServed(client, of, { metadataOnly, namespace })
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

/** Returns the timestamp of the event's latest occurrence. */
export const seenAt = ({ series, lastTimestamp, eventTime, metadata }: Event): string =>
  series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? ''

const linesOf = (body: Uint8Array) =>
  new TextDecoder()
    .decode(body)
    .split('\n')
    .filter((line) => line.trim() !== '')
