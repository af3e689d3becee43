/** A drill in which old versions of one object fill the database of a local cluster's stacked etcd. Labs have the drill "backlog". */
import { surveyCluster, type EtcdClusterState } from '../../../adm/etcd/cluster-state.js'
import { disarm } from '../../../adm/etcd/operations.js'
import { QuorateError } from '../../../base/errors.js'
import { writeFileAtomically } from '../../../base/node/files.js'
import { until } from '../../checks.js'
import type { Drill, DrillContext } from '../../drill.js'
import { withFlags } from '../../hosts/control-plane/components.js'
import { manifestOf, saveManifest } from '../manifests.js'
import { createOrders, orderSymptoms, removeOrders, writeOrders } from './orders.js'

/** The room that the quota leaves for the cluster's ordinary writes after the repair. */
const headroomBytes = 2 ** 24
const reportBytes = 2 ** 19

/** Returns undefined unless the member of every control plane node is healthy. */
async function wholeEtcd({ cluster }: DrillContext): Promise<EtcdClusterState | undefined> {
  try {
    const state = await surveyCluster(cluster.store.access())
    return state.quorum.healthy === cluster.controlPlanes.length ? state : undefined
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'EtcdUnreachable') return undefined
    throw error
  }
}

async function untilEtcd(context: DrillContext, what: string, holds: (state: EtcdClusterState) => boolean): Promise<EtcdClusterState> {
  let state: EtcdClusterState | undefined
  await until(context, what, async () => {
    state = await wholeEtcd(context)
    return state !== undefined && holds(state)
  })
  return state as EtcdClusterState
}

const quotasOf = ({ members }: EtcdClusterState): string =>
  members
    .map(({ quotaBytes }) => quotaBytes)
    .toSorted((a = 0, b = 0) => a - b)
    .join()

const sizesOf = ({ members }: EtcdClusterState): number[] => members.map(({ dbSizeBytes = 0 }) => dbSizeBytes)

/** Grows every member's database beyond the quota before it applies, so that a disarmed alarm returns with the next write. */
async function fillWithHistory(context: DrillContext, quota: number): Promise<void> {
  let version = 0
  await until(context, 'fill its database', async () => {
    for (let bytes = 0; bytes < headroomBytes / 4; bytes += reportBytes)
      await writeOrders(context, 'report', String(version++).padEnd(reportBytes, '.'))
    const state = await wholeEtcd(context)
    return state !== undefined && Math.min(...sizesOf(state)) > quota
  })
  await writeOrders(context, 'report', null)
}

export const stocktake: Drill = {
  id: 'stocktake',
  area: 'cluster',
  domain: 'troubleshooting',
  upFlags: '--etcd stacked',
  level: 2,
  title: 'Nothing can be changed since the inventory',
  complaint:
    'During the inventory, a script saved its report in the ConfigMap default/drill-stocktake over and over. We stopped it and removed the report, but we still cannot create or change anything. Keep that ConfigMap, because it has our orders. There is no budget for more storage, so do not raise any limit.',
  hints: [
    'Create a ConfigMap, and read the error. Then check the database: quorate etcd status -c CLUSTER',
    'etcd keeps the old versions of an object until a compaction, and its file shrinks only in a defragmentation.',
    'An alarm stays until you disarm it, and returns if the file is still too large.',
  ],
  solution: {
    fault:
      'Old versions of the ConfigMap made the database exceed its quota, so etcd raised the alarm NOSPACE. Discard the history and shrink the files before you disarm the alarm.',
    find: ['kubectl create configmap test', 'quorate etcd status -c CLUSTER'],
    mend: ['quorate etcd defrag -c CLUSTER', 'quorate etcd alarm disarm -c CLUSTER'],
  },
  isClusterWide: true,
  unfit: ({ store }) => (store.kind === 'stacked' ? undefined : 'it needs stacked etcd'),
  async inject(context) {
    const before = await untilEtcd(
      context,
      'have healthy etcd members without alarms',
      ({ alarms, members }) => alarms.length === 0 && members.every(({ quotaBytes }) => quotaBytes),
    )
    const quota = Math.max(...sizesOf(before)) + headroomBytes
    await createOrders(context)
    await fillWithHistory(context, quota)
    context.notes.set('quota', String(quota))
    context.notes.set('quotas before', quotasOf(before))
    const withQuota = withFlags(`--quota-backend-bytes=${quota}`)
    for (const node of context.cluster.controlPlanes)
      writeFileAtomically(manifestOf(context, node, 'etcd'), withQuota(saveManifest(context, node, 'etcd')))
    await untilEtcd(
      context,
      'raise an alarm',
      ({ alarms, members }) => alarms.length > 0 && members.every(({ quotaBytes }) => quotaBytes === quota),
    )
  },
  async faults(context) {
    const quota = Number(context.notes.get('quota'))
    const state = await wholeEtcd(context)
    if (!state) return ['an etcd member is not healthy']
    if (state.members.some(({ quotaBytes = Number.POSITIVE_INFINITY }) => quotaBytes > quota))
      return ['the storage limit is not within the budget']
    // Each member checks only its own size, so a write through another member can succeed until the alarm returns.
    return Math.max(...sizesOf(state)) >= quota ? ['the API rejects writes'] : orderSymptoms(context)
  },
  async undo(context) {
    const { cluster, notes } = context
    const quotas = notes.get('quotas before')
    if (quotas !== undefined) {
      for (const node of cluster.controlPlanes) {
        const original = notes.get(`${node}/etcd`)
        if (original !== undefined) writeFileAtomically(manifestOf(context, node, 'etcd'), original)
        await cluster.start(node)
      }
      // The user may have set another quota, so only the original one shows that a member has restarted.
      const { alarms } = await untilEtcd(context, 'restart etcd', (state) => quotasOf(state) === quotas)
      if (alarms.length > 0) await disarm(cluster.store.access())
    }
    await removeOrders(context)
  },
}
