/** Reads a copy from a live cluster. It only reads. The copy has no Secrets, ConfigMaps or custom resources. */
import type { ResourceInfo } from '../../api/kinds.js'
import { apiVersionOf, type UnknownObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Namespace, Node } from '../../api/types/core-v1.js'
import { enforceLabel } from '../../api/well-known.js'
import type { Clock } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { type Client, ConnectionError, type ListOptions, type ListResult, type ResourceClient } from '../../client/client.js'
import { listAll } from '../../client/list-all.js'
import { type ClusterCopy, objectsOfKind } from '../copy.js'
import { effectOfList } from '../omissions.js'
import { CallFinder } from './calls.js'
import { asStored } from './decode.js'
import { copiedResources } from './kinds.js'
import { Ledger } from './ledger.js'
import { olderVersionsOf } from './older-versions.js'
import { removeValues } from './values.js'
import type { VersionFactFinder } from './versions/finder.js'
import { liveVersionFacts, readServerVersion } from './versions/live-facts.js'
import { unseenServicesOf } from './webhook-services.js'

export interface LiveSource {
  /** The name of the kubeconfig context. */
  readonly name: string
  readonly client: Client
  readonly clock: Clock
  /** Receives a short line, such as "Reading pods", whenever the work moves on. */
  readonly onProgress?: ((text: string) => void) | undefined
  /** With it, the copy gets `versionFacts`, for which Helm's releases and the kubelets' configuration are also requested. */
  readonly versions?: VersionFactFinder | undefined
}

interface Findings {
  readonly ledger: Ledger
  readonly calls: CallFinder
  readonly listedKinds: string[]
}

const inFlightMax = 4
const permissionRemedy = 'Ask for the permission to list them in all namespaces.'

/** Returns the copy. Throws QuorateError SourceUnreadable if the connection fails, or if nodes or pods cannot be listed. */
export async function readLiveCopy(source: LiveSource): Promise<ClusterCopy> {
  const ledger = new Ledger()
  const calls = new CallFinder()
  const listedKinds: string[] = []
  const findings = { ledger, calls, listedKinds }
  const lists: UnknownObject[][] = []
  for (const stage of copiedResources()) {
    for (let at = 0; at < stage.length; at += inFlightMax)
      lists.push(...(await Promise.all(stage.slice(at, at + inFlightMax).map((info) => readKind(source, info, findings)))))
  }
  const objects = lists.flat()
  return {
    source: source.name,
    takenAtMs: source.clock.now(),
    objects,
    manifests: [],
    gaps: ledger.gaps.list(),
    listedKinds,
    // A list that failed has its own gap.
    unseenServices: unseenServicesOf(objects, () => listedKinds.includes('Service')).keys,
    calls: calls.callsTo(objects),
    ...(await readVersions(source, objects, listedKinds)),
  }
}

async function readVersions(
  source: LiveSource,
  objects: readonly UnknownObject[],
  listedKinds: readonly string[],
): Promise<Pick<ClusterCopy, 'serverVersion' | 'versionFacts'>> {
  if (source.versions) {
    source.onProgress?.('Reading metrics, Helm releases and kubelets')
    const nodes = objectsOfKind<Node>(objects, 'v1', 'Node')
    return { versionFacts: await liveVersionFacts(source, source.versions, { listedKinds, nodes }) }
  }
  const isEnforced = objectsOfKind<Namespace>(objects, 'v1', 'Namespace').some(({ metadata }) => metadata.labels?.[enforceLabel])
  // If the request fails, the kubelets' version stands in. A rehearsal says so where that can decide an outcome.
  return isEnforced ? { serverVersion: await readServerVersion(source).catch(() => undefined) } : {}
}

async function readKind(source: LiveSource, info: ResourceInfo, { ledger, calls, listedKinds }: Findings): Promise<UnknownObject[]> {
  const { kind, resource } = info
  for (const version of [info.version, ...olderVersionsOf(info)]) {
    try {
      const objects = await readVersion(source, { ...info, version }, ledger, calls)
      listedKinds.push(kind)
      return objects
    } catch (cause) {
      const code = cause instanceof StatusError ? cause.code : undefined
      const remedy = code === 403 ? permissionRemedy : 'Run "quorate doctor" to check the connection, the credentials and the API server.'
      if (code === undefined || code === 401 || kind === 'Node' || kind === 'Pod')
        throw new QuorateError('SourceUnreadable', `cannot list the ${resource} of ${source.name}: ${messageOf(cause)}`, { remedy, cause })
      if (code === 404) continue
      const reason = code === 403 ? `listing ${resource} is forbidden` : messageOf(cause)
      ledger.gaps.add(kind, `The copy has no ${kind} objects`, reason, remedy, effectOfList(kind))
      return []
    }
  }
  const remedy = 'This is normal for an earlier version of Kubernetes.'
  ledger.gaps.add(kind, 'The cluster does not serve these resources', resource, remedy, {
    changesNoResult: 'the source has no such objects',
  })
  return []
}

/** Each page loses its values and managed fields as it arrives, so the complete objects are never all in memory. */
async function readVersion(
  { client, onProgress, versions }: LiveSource,
  info: ResourceInfo,
  ledger: Ledger,
  calls: CallFinder,
): Promise<UnknownObject[]> {
  const type = { apiVersion: apiVersionOf(info), kind: info.kind }
  let count = 0
  const list = async (options: ListOptions = {}): Promise<ListResult<UnknownObject>> => {
    onProgress?.(`Reading ${info.resource}${count > 0 ? ` (${count.toLocaleString('en-US')} so far)` : ''}`)
    const page = await readPage(client.resource<UnknownObject>(info), options)
    count += page.items.length
    const items = page.items.flatMap((item) => asStored({ ...item, ...type }, ledger) ?? [])
    for (const item of items) {
      calls.add(item)
      versions?.add(item, { apiVersion: type.apiVersion, layer: 'stored' })
    }
    return { ...page, items: items.map(removeValues) }
  }
  return (await listAll({ list }, {})).items
}

async function readPage(resource: ResourceClient<UnknownObject>, options: ListOptions): Promise<ListResult<UnknownObject>> {
  try {
    return await resource.list(options)
  } catch (error) {
    if (error instanceof ConnectionError) return resource.list(options)
    // On a slow link, a list can outlast its resource version. The server then offers a token that continues in a newer one.
    const token = error instanceof StatusError && error.code === 410 ? error.status.metadata?.continue : undefined
    if (!token) throw error
    return resource.list({ ...options, continue: token })
  }
}
