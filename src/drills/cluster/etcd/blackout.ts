/** A drill in which etcd loses its quorum. It only cuts the power, so it works with stacked and external etcd, also in a lab. */
import { QuorateError } from '../../../base/errors.js'
import { toleratedLosses } from '../../../base/quorum.js'
import type { LocalCluster } from '../../../local/cluster.js'
import { until } from '../../checks.js'
import type { Drill } from '../../drill.js'
import { createOrders, orderSymptoms, removeOrders } from './orders.js'

const membersMin = 3
/** The errors from starting a member that the user's repair has removed from etcd or replaced. */
const noLongerMember = ['TargetUnknown', 'ProcessEnded', 'NodeFenced']

async function healthyMembers(cluster: LocalCluster): Promise<string[]> {
  const { store } = await cluster.status()
  return store.members.filter(({ healthy }) => healthy).map(({ name }) => name)
}

export const blackout: Drill = {
  id: 'blackout',
  area: 'cluster',
  domain: 'troubleshooting',
  runsOn: 'any',
  upFlags: '--etcd stacked',
  level: 2,
  title: 'An API server runs, but nothing works',
  complaint:
    'Since the thunderstorm, every kubectl command fails or hangs, although an API server is still running. A colleague wants to restore an old backup, but the ConfigMap default/drill-blackout has orders from just before the storm. Keep them, and make the cluster as redundant as it was.',
  hints: [
    'An API server stores nothing itself. Count the healthy members of etcd: quorate status',
    'etcd needs a majority of all its members, including those that are down.',
    'A member that lost only its power still has its data, and catches up when it returns. You need no backup.',
  ],
  solution: {
    fault:
      'Too many etcd members lost power, so the rest have no quorum. Writes work as soon as a majority runs again. Start the other members too, or the next failure stops the cluster.',
    find: ['quorate status', 'quorate doctor'],
    mend: ['quorate start MEMBER'],
  },
  isClusterWide: true,
  unfit: ({ store, controlPlanes }) =>
    store.kind === 'external' || (store.kind === 'stacked' && controlPlanes.length >= membersMin)
      ? undefined
      : 'it needs at least three etcd members',
  async inject(context) {
    const { cluster, notes } = context
    let members: string[] = []
    await until(context, 'have three or more etcd members that are all healthy', async () => {
      const { store } = await cluster.status()
      members = store.members.map(({ name }) => name)
      return members.length >= membersMin && store.members.every(({ healthy }) => healthy)
    })
    const victims = members.slice(-(toleratedLosses(members.length) + 1))
    await createOrders(context)
    notes.set('wanted', String(members.length))
    notes.set('victims', victims.join(','))
    for (const victim of victims) await cluster.kill(victim)
  },
  async faults(context) {
    const healthy = (await healthyMembers(context.cluster)).length
    const wanted = Number(context.notes.get('wanted'))
    return healthy < wanted ? ['the cluster is less redundant than before the storm'] : orderSymptoms(context)
  },
  async undo(context) {
    for (const victim of context.notes.get('victims')?.split(',') ?? [])
      await context.cluster.start(victim).catch((error: unknown) => {
        if (!(error instanceof QuorateError && noLongerMember.includes(error.code))) throw error
      })
    await removeOrders(context)
  },
}
