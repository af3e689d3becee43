/** Detects the failures of components and processes, and follows the reactions of the load balancer, etcd and the API. */
import { quorumMargin } from '../../availability/tolerance.js'
import type { ComponentView, ProcessView, Step } from '../model.js'
import { hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'
import { leaderOf } from '../view/store.js'
import { settingOf } from './settings.js'
import { type Detector, hasStopped, isServing, type Tracker } from './tracker.js'

const processNouns: Readonly<Record<string, string>> = {
  lb: 'The load balancer',
  store: 'The embedded store',
  fleet: 'The process of the simulated workers',
  gateway: 'The gateway',
}

export const processFailures: Detector = (before, now) =>
  now.processes
    .filter(({ name, power }) => power !== 'on' && before.processes.some((each) => each.name === name && each.power === 'on'))
    .map(processTracker)

function processTracker({ name, power }: ProcessView): Tracker {
  const noun = processNouns[name] ?? name
  return {
    key: `process/${name}`,
    steps({ processes, store, api }) {
      const isOn = processes.some((each) => each.name === name && each.power === 'on')
      const isWorking = api.state === 'available' && !store.members.some((member) => member.name === name && !member.isHealthy)
      return [
        { id: 'failure', kind: 'failure', title: `${noun} ${power === 'paused' ? 'is paused' : 'stops'}`, phase: 'done' },
        { id: 'recovery', kind: 'recovery', title: `${noun} recovers`, phase: isOn ? (isWorking ? 'done' : 'running') : 'upcoming' },
      ]
    },
  }
}

export const componentFailures: Detector = (before, now) =>
  before.components.filter(({ name, node }) => hasStopped(name, node, before, now)).map(componentTracker)

function componentTracker({ name, node }: ComponentView): Tracker {
  return {
    key: `component/${name}/${node}`,
    steps(now) {
      const isNodeLost = hostFailure(now.nodes.get(node)) !== undefined || !now.nodes.has(node)
      const phase = isNodeLost ? 'skipped' : isServing(name, node, now) ? 'done' : 'running'
      return [
        { id: 'failure', kind: 'failure', title: `${name} stops on ${node}`, phase: 'done' },
        { id: 'recovery', kind: 'recovery', title: `The kubelet restarts ${name}`, phase },
      ]
    },
  }
}

export function balancerReactions(checkInterval: string): Detector {
  const setting = { component: 'lb', flag: 'check-interval', value: checkInterval }
  const isBalancing = ({ processes, entry }: Picture): boolean =>
    processes.some(({ name, power }) => name === entry.process && power === 'on')
  const tracker = (node: string): Tracker => ({
    key: `balancer/${node}`,
    steps(now) {
      const step = { id: 'drop', kind: 'reaction', title: `The load balancer drops ${node}`, setting } as const
      if (!isBalancing(now)) return [{ ...step, phase: 'skipped' }]
      if (!now.entry.routed?.includes(node)) return [{ ...step, phase: 'done' }]
      if (isServing('kube-apiserver', node, now))
        return [{ ...step, phase: 'skipped', detail: 'The API server was back before the next check.' }]
      return [{ ...step, phase: 'running' }]
    },
  })
  return (before, now) => {
    const isLost = (node: string): boolean =>
      !now.entry.routed?.includes(node) || hostFailure(now.nodes.get(node)) !== undefined || hasStopped('kube-apiserver', node, before, now)
    return isBalancing(now) ? (before.entry.routed ?? []).filter((node) => now.nodes.has(node) && isLost(node)).map(tracker) : []
  }
}

function hasQuorum({ store }: Picture): boolean {
  const { healthy, needed } = quorumMargin(store.members.filter(({ isVoter }) => isVoter))
  return healthy >= needed
}

export const elections: Detector = (before, now) => {
  const old = leaderOf(before.store)
  if (!old || leaderOf(now.store)?.name === old.name) return []
  const setting = settingOf(now.cache, 'etcd', 'election-timeout', '1000')
  const steps = (picture: Picture): Step[] => {
    const step = { id: 'election', kind: 'reaction', title: 'etcd elects a leader', setting } as const
    const leader = leaderOf(picture.store)
    if (!leader) return [{ ...step, phase: 'running', detail: hasQuorum(picture) ? undefined : 'No election can succeed without quorum.' }]
    if (leader.term === old.term) return [{ ...step, phase: 'skipped', detail: `${leader.name} is still the leader.` }]
    return [{ ...step, phase: 'done', detail: `${leader.name} leads in term ${leader.term}.` }]
  }
  return [{ key: 'election', steps }]
}

export const outages: Detector = (before, now) => {
  const outage = (key: string, title: string, startMs: number, isOver: (picture: Picture) => boolean): Tracker => ({
    key,
    steps: (picture) => [{ id: 'outage', kind: 'outage', title, startMs, phase: isOver(picture) ? 'done' : 'running' }],
  })
  const hasLostQuorum = now.store.kind !== 'embedded' && hasQuorum(before) && !hasQuorum(now)
  const hasLostApi = before.api.state === 'available' && now.api.state === 'down'
  return [
    ...(hasLostQuorum ? [outage('quorum', 'etcd has no quorum', now.nowMs, hasQuorum)] : []),
    ...(hasLostApi ? [outage('api', 'The API is unavailable', now.api.sinceMs, ({ api }) => api.state === 'available')] : []),
  ]
}
