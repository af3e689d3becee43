/** Builds the settings with which a command finds etcd from this host's files. */
import { join } from 'node:path'
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { membersOf } from '../../storage/etcd/fence/cluster-views.js'
import { readStoredView, type StoredView } from '../../storage/etcd/fence/history.js'
import { kubeconfigPath } from '../kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../machine/cluster-client.js'
import type { NodeFiles } from '../machine/node-files.js'
import { type EtcdAccessFlags, etcdAccess } from './access.js'
import { asidePrefix } from './member-machine.js'
import { memberEndpoints } from './membership.js'
import { localDiskError } from './own-disk.js'
import { type OwnMember, ownMember } from './own-member.js'
import { findServingApis } from './serving-apis.js'
import { readStoredApis, type StoredApis } from './stored-apis.js'
import type { OwnHost, SurveyOptions } from './survey.js'

const apiTimeoutMs = 3_000

/** `defaultEndpoints` replaces the endpoints that this host is configured with. Throws like `etcdAccess`. */
export function hostSurvey(flags: EtcdAccessFlags, files: NodeFiles, clock: Clock, defaultEndpoints?: readonly string[]): SurveyOptions {
  // Explicit endpoints can belong to another cluster than this host's member.
  const isExplicit = flags.endpoints !== undefined
  const member = isExplicit ? undefined : ownMember(files)
  const host = member && ownHost(member, files, clock)
  const access = etcdAccess({ ...flags, endpoints: flags.endpoints ?? defaultEndpoints }, files)
  return { access, clock, isExplicit, host, localError: () => localDiskError(files) }
}

/** Returns undefined if the member's flags lack its URL or its data directory. */
export function ownHost(member: OwnMember, files: NodeFiles, clock: Clock): OwnHost | undefined {
  const clientUrl = member.flag('advertise-client-urls')?.split(',')[0]
  const dataDir = member.flag('data-dir')
  if (clientUrl === undefined || dataDir === undefined) return undefined
  const storedApis = new Map<string, StoredApis>()
  // A command probes twice, and a database can have gigabytes.
  const apisIn = (path: string): StoredApis => {
    const apis = storedApis.get(path) ?? readStoredApis(path)
    storedApis.set(path, apis)
    return apis
  }
  return {
    clientUrl,
    storedView: () => latestStoredView(files, dataDir),
    otherUrls: async () => [...initialMembers(member, clientUrl), ...(await membersInApi(files).catch(() => []))],
    servingApis(memberUrls, snapshotFile) {
      const own = databases(files, dataDir).find((path) => apisIn(path).servers.length > 0)
      const stored = [own, snapshotFile].flatMap((path) => (path === undefined ? [] : apisIn(path)))
      return findServingApis({ files, stored, memberUrls: [...memberUrls, ...initialMembers(member, clientUrl)] }, clock)
    },
  }
}

/** Returns the paths of the member's database and of those that were set aside, the latest first. */
function databases(files: NodeFiles, dataDir: string): string[] {
  const setAside = files.list(dataDir).filter((name) => name.startsWith(asidePrefix))
  return ['member', ...setAside.toSorted().toReversed()].map((name) => files.locate(join(dataDir, name, 'snap/db')))
}

function latestStoredView(files: NodeFiles, dataDir: string): StoredView {
  for (const path of databases(files, dataDir)) {
    const view = readStoredView(path)
    // Restored data lists no client URL until its member has started.
    if (membersOf([view]).length > 0) return view
  }
  return { members: [] }
}

/** --initial-cluster has only peer URLs. A wrong guess of the client port costs one query, and decides nothing. */
function initialMembers({ flag }: OwnMember, clientUrl: string): string[] {
  const peerUrls = (flag('initial-cluster') ?? '').split(',').map((each) => each.slice(each.indexOf('=') + 1))
  if (!URL.canParse(clientUrl)) return []
  const { protocol, port } = new URL(clientUrl)
  return peerUrls.filter((url) => URL.canParse(url)).map((url) => `${protocol}//${new URL(url).hostname}:${port}`)
}

/** Another host can still serve the API. Its cache responds even without a quorum. */
async function membersInApi(files: NodeFiles): Promise<string[]> {
  const client = clusterClient(files, [kubeconfigPath('admin')])
  try {
    return await memberEndpoints(client, { resourceVersion: '0', signal: AbortSignal.timeout(scaled(apiTimeoutMs)) })
  } finally {
    await client.close()
  }
}
