/** Saves a snapshot of the current etcd cluster. It saves a fenced cluster only on request. */
import { QuorateError } from '../../base/errors.js'
import { clientUrlsOf } from '../../storage/etcd/fence/cluster-views.js'
import type { Replacement } from '../../storage/etcd/fence/records.js'
import { describeMemberError } from '../../storage/etcd/member-client.js'
import type { SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { clusterStateOf } from './cluster-state.js'
import { clusterToUse, type Finding, findCurrentCluster, type FoundCluster, seenText } from './current-cluster.js'
import { yieldedAdvice, yieldedText } from './health/text.js'
import type { SurvivorDirectory } from './survivor-directory.js'
import { saveNewest, type Survivors } from './survivor-snapshot.js'
import { ioOf, type SurveyOptions, withMember } from './survey.js'
import { fencedAtEndpoints, isServing, respondsAt } from './verdict.js'

export interface SavedSnapshot extends SnapshotInfo {
  readonly member: string
  /** False if the snapshot was taken without quorum, so that it may lack the latest writes. */
  readonly hasQuorum: boolean
  /** Without quorum, the survivors that could not be used, each with the reason. They may have more recent writes. */
  readonly skipped?: readonly string[]
}

/** Atomically saves and verifies a snapshot. Without a quorum, it saves the most recent survivor, which can be one of `directories`. */
export async function saveSnapshot(
  file: string,
  survey: SurveyOptions,
  directories: readonly SurvivorDirectory[] = [],
): Promise<SavedSnapshot> {
  const found = await findCurrentCluster(survey)
  const [fenced] = fencedAtEndpoints(found)
  if (survey.wantsFenced) {
    // An old member that restarts without a quorum serves no client.
    if (!fenced && found.scope.stored) return saveSurvivor(file, { survey, directories, running: [] })
  } else {
    // Someone who saves on a fenced host may want either side, so that must not be guessed.
    if (fenced?.replacement && !hasCurrentEndpoint(found)) throw fencedError(fenced.replacement, found)
    if (found.kind === 'no-quorum' && directories.length > 0 && !wasRemoved(found)) {
      const running = found.cluster?.reports ?? []
      return saveSurvivor(file, { survey, directories, running, fencedError: (replacement) => fencedError(replacement, found) })
    }
  }
  return saveMember(file, clusterToUse(found, survey), found, survey)
}

function hasCurrentEndpoint({ cluster, scope }: Finding): boolean {
  return cluster !== undefined && !cluster.replacement && respondsAt(cluster, scope.endpoints)
}

/** The data of a removed member is outdated, and its cluster may be running out of reach. */
function wasRemoved({ scope: { stored, ownUrl } }: Finding): boolean {
  const urls = stored ? clientUrlsOf([stored]) : []
  return urls.length > 0 && !urls.some((url) => url === ownUrl)
}

async function saveSurvivor(file: string, survivors: Survivors): Promise<SavedSnapshot> {
  const { info, member, skipped } = await saveNewest(file, survivors, () => undefined)
  return { ...info, member, hasQuorum: false, skipped }
}

/** Among the up-to-date members, it prefers a follower to avoid loading the leader. */
async function saveMember(file: string, cluster: FoundCluster, found: Finding, survey: SurveyOptions): Promise<SavedSnapshot> {
  const order = ['follower', 'leader', 'learner']
  const [best] = clusterStateOf(cluster, found)
    .members.filter(({ contact }) => contact)
    .toSorted(
      (a, b) => Number(b.healthy) - Number(a.healthy) || Number(a.lag) - Number(b.lag) || order.indexOf(a.role) - order.indexOf(b.role),
    )
  if (!best?.contact) throw new QuorateError('EtcdUnreachable', `no etcd member is reachable${seenText(found)}`)
  try {
    const info = await withMember(best.contact.url, survey, (client) => ioOf(survey).saveSnapshot(file, client))
    return { ...info, member: best.name, hasQuorum: isServing(cluster) }
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('SnapshotFailed', `cannot save a snapshot from member ${best.name}: ${describeMemberError(error)}`, {
      cause: error,
    })
  }
}

function fencedError({ endpoint, hasYielded }: Replacement, found: Finding): QuorateError {
  const why = hasYielded ? yieldedText(endpoint) : `the one at ${endpoint} has replaced it`
  const remedy = `To save that cluster, pass --endpoints ${endpoint}. To save the fenced data, pass --fenced.`
  return new QuorateError('NodeFenced', `cannot save this etcd cluster, because ${why}${seenText(found)}`, {
    remedy: hasYielded ? `${remedy} ${yieldedAdvice(endpoint)}` : remedy,
  })
}
