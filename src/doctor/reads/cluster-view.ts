/** The checks' read-only view of a cluster. Each kind is listed once and cached. By default, only the metadata of Secrets is read. */
import { keyOf, type KubeObject, type TypedResource } from '../../api/object.js'
import { builtinResource } from '../../api/registry.js'
import { ignoreNotFound, StatusError, timeout } from '../../api/status.js'
import type { Event, Pod } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import type { Client, ListOptions, TransportResponse } from '../../client/client.js'
import { listAll } from '../../client/list-all.js'
import { resources } from '../../client/resources.js'
import { orIfNotRecorded } from './out-of-reach.js'
import { jsonIn } from '../objects/parsing.js'
import { Logs, type LogWindow, type TimedLine } from './logs.js'
import { type FailedRead, type OnProgress, Reader } from './reader.js'

export interface ClusterView {
  readonly nowMs: number
  /** The namespace that the report is about, if it is limited to one. */
  readonly namespace?: string | undefined
  /**
   * Lists a kind in all namespaces, or in the selected one if the user may read no more. Returns an empty list if the kind is not served.
   * Throws StatusError, with code 504 if there is no response. `namespace` limits the list to one namespace.
   */
  list<T extends KubeObject>(of: TypedResource<T>, namespace?: string): Promise<readonly T[]>
  /** Returns the first page of such a list. It is not cached. */
  page<T extends KubeObject>(of: TypedResource<T>, options: Pick<ListOptions, 'limit' | 'fieldSelector'>): Promise<Page<T>>
  /** Returns the "namespace/name" of each object, without reading its contents. */
  names(of: TypedResource<KubeObject>): Promise<ReadonlySet<string>>
  /** Lists the metadata of a kind's objects. */
  metadata(of: TypedResource<KubeObject>, namespace?: string): Promise<readonly KubeObject[]>
  /** The names of a Secret's keys, as far as its managedFields show them. No value is read. */
  secretKeys(namespace: string, name: string): Promise<readonly string[]>
  /** Present only with --read-secrets. */
  readonly secretData?: SecretData | undefined
  /** True with --complete, which lifts the limits on reads. */
  readonly isComplete?: boolean | undefined
  /** Starts the sentence about data that the source withholds, such as "no permission to read ". */
  readonly deniedPrefix: string
  /** True with --show-values. */
  readonly showsValues?: boolean | undefined
  /** Returns a part of a container's log, or no lines if it is unavailable. It is not cached, so checks use the snapshot's digest. */
  readLog(pod: Pod, container: string, window: LogWindow): Promise<readonly TimedLine[]>
  /** Sends a GET request to a path such as /readyz?verbose. */
  text(path: string, accept?: string): Promise<TextResponse>
  /** Sends a GET that the API server forwards, as to a kubelet. Returns undefined if no response arrives in time. */
  forwarded(path: string): Promise<TextResponse | undefined>
  readonly local?: LocalAccess | undefined
  /** The samples and limits that may hide a failure. Checks add to it, and each entry makes the diagnosis incomplete. */
  readonly unseen: NotChecked[]
  /** The limits that only cost detail or a second look. The report lists them, but they do not affect the verdict. */
  readonly skipped: NotChecked[]
  /** The view records these itself, so a check may continue without the data. */
  readonly failedReads: readonly FailedRead[]
  /** Returns the objects that have been read so far, whose values the report must not show. */
  objectsRead(): readonly ReadObjects[]
  /** Returns the Secrets that have been read so far, whole or as metadata. No option lets a report show their values. */
  secretsRead(): readonly KubeObject[]
}

/** The objects of one response, and their API group. */
export interface ReadObjects {
  readonly group: string
  /** Absent for objects that were not listed by their kind. */
  readonly kind?: string
  readonly items: readonly unknown[]
}

export interface Page<T> {
  readonly items: readonly T[]
  /** Absent on the last page. */
  readonly continue?: string
}

/** A check that could not run, or could not read everything. */
export interface NotChecked {
  readonly check: string
  readonly why: string
  /** The next step toward a conclusive result, as full sentences. */
  readonly remedy?: string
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
  /** The Secrets that the caller has read from files. */
  readonly secrets?: readonly KubeObject[]
  readonly showsValues?: boolean
  readonly isComplete?: boolean
  readonly deniedPrefix?: string
  readonly onProgress?: OnProgress
}

/** Every run lists these kinds in full, so their metadata needs no request of its own. */
const listedInFull: ReadonlySet<string> = new Set(
  `pods services nodes namespaces persistentvolumeclaims deployments replicasets statefulsets daemonsets jobs cronjobs ingresses
  networkpolicies horizontalpodautoscalers poddisruptionbudgets apiservices certificatesigningrequests mutatingwebhookconfigurations
  validatingwebhookconfigurations persistentvolumes ingressclasses replicationcontrollers`.split(/\s+/),
)

export function viewCluster(server: Client, options: ClusterViewOptions): ClusterView {
  const { nowMs, namespace, local, readsSecrets, showsValues, isComplete, onProgress } = options
  const reader = new Reader(server, onProgress)
  const { client } = reader
  const results = new Map<string, Promise<unknown>>()
  const once = <T>(parts: readonly unknown[], read: () => Promise<T>): Promise<T> => {
    const key = JSON.stringify(parts)
    const result = results.get(key) ?? read()
    results.set(key, result)
    return result as Promise<T>
  }
  const lists: ReadObjects[] = []
  const bodies = new Map<string, string>()
  const secrets = [options.secrets ?? []]
  const noted = <T extends KubeObject>(of: TypedResource<T> & { readonly kind?: string }, page: Page<T>): Page<T> => {
    lists.push({ group: of.group, kind: (builtinResource(of) ?? of).kind, items: page.items })
    if (of.resource === 'secrets') secrets.push(page.items)
    return page
  }
  const listOnce = <T extends KubeObject>(of: TypedResource<T>, metadataOnly: boolean, only?: string): Promise<readonly T[]> =>
    once(['list', of.group, of.resource, metadataOnly, only], async () => {
      const read: ReadList<T> = (scope) => listAll(client.resource(of, { metadataOnly }), { namespace: only, ...scope })
      return noted(of, await listWidely(of, only === undefined ? namespace : undefined, read)).items
    })
  const metadata: ClusterView['metadata'] = (of, only) =>
    listedInFull.has(of.resource) && builtinResource(of)
      ? orIfNotRecorded(listOnce(of, false, only), () => listOnce(of, true, only))
      : listOnce(of, true, only)
  const logs = new Logs(reader, { namespace, nodes: () => listOnce(resources.nodes, false).catch(() => []) })
  const secretData: SecretData = (...key) =>
    once(['secret', ...key], async () => {
      const secret = await ignoreNotFound(client.resource(resources.secrets).get(...key))
      if (secret) secrets.push([secret])
      return new Map(Object.entries(secret?.data ?? {}).map(([name, value]) => [name, Buffer.from(value, 'base64')]))
    })
  return {
    nowMs,
    namespace,
    local,
    showsValues,
    isComplete,
    deniedPrefix: options.deniedPrefix ?? 'no permission to read ',
    list: (of, only) => listOnce(of, false, only),
    page: async (of, selection) =>
      noted(of, await listWidely(of, namespace, (scope) => client.resource(of).list({ ...selection, ...scope }))),
    names: async (of) => new Set((await metadata(of)).map(keyOf)),
    metadata,
    secretKeys: async (namespace, name) => {
      const secret = (await metadata(resources.secrets)).find((each) => keyOf(each) === `${namespace}/${name}`)
      const fields = (secret?.metadata.managedFields ?? []).flatMap(({ fieldsV1 }) => {
        const owned = (fieldsV1 ?? {}) as Readonly<Record<string, object | undefined>>
        return Object.keys({ ...owned['f:data'], ...owned['f:stringData'] })
      })
      return [...new Set(fields)].filter((field) => field.startsWith('f:')).map((field) => field.slice('f:'.length))
    },
    secretData: readsSecrets ? secretData : undefined,
    readLog: (pod, container, window) => logs.read(pod, container, window),
    text: (path, accept) =>
      once(['text', path, accept], async () => {
        const response = asText(await client.raw({ method: 'GET', path, headers: accept ? { accept } : {} }))
        if (response.status === 200) bodies.set(path, response.body)
        return response
      }),
    forwarded: (path) => once(['forwarded', path], () => readForwarded(reader, path)),
    unseen: [],
    skipped: [],
    failedReads: reader.failures,
    objectsRead: () => [...lists, ...[...bodies].flatMap(([path, body]) => objectsIn(path, body))],
    secretsRead: () => secrets.flat(),
  }
}

function objectsIn(path: string, body: string): readonly ReadObjects[] {
  const json = jsonIn(body)
  if (!isRecord(json) || !json.metadata) return []
  return [{ group: /^\/apis\/([^/]+)/.exec(path)?.[1] ?? '', items: Array.isArray(json.items) ? json.items : [json] }]
}

const asText = ({ status, body }: TransportResponse): TextResponse => ({ status, body: new TextDecoder().decode(body) })

/** Returns the target's response for the caller to evaluate. It reports a failure only if the API server itself is the obstacle. */
async function readForwarded(reader: Reader, path: string): Promise<TextResponse | undefined> {
  const response = await reader.forward(path)
  if (!response && reader.isLost) throw timeout('the API server stopped responding')
  if (response?.status === 429) reader.recordFailure(path, response)
  return response && asText(response)
}

type ReadList<T> = (scope: Pick<ListOptions, 'namespace'>) => Promise<Page<T>>

/** Lists all namespaces, or else the selected one if the user may read no more or an older bundle has no more (501). */
async function listWidely<T extends KubeObject>(
  of: TypedResource<T> & { readonly namespaced?: boolean },
  namespace: string | undefined,
  read: ReadList<T>,
): Promise<Page<T>> {
  try {
    return await read({})
  } catch (error) {
    if (!(error instanceof StatusError)) throw error
    // Treat a kind that is not served as empty, except in the core group, which every cluster serves.
    if (error.code === 404 && of.group !== '') return { items: [] }
    const isOutOfReach = error.code === 403 || error.code === 501
    if (!isOutOfReach || namespace === undefined || !(builtinResource(of) ?? of).namespaced) throw error
    return listWidely(of, undefined, () => read({ namespace }))
  }
}

/** Returns the timestamp of the event's latest occurrence. */
export const seenAt = ({ series, lastTimestamp, eventTime, metadata }: Event): string =>
  series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? ''
