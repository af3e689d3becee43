/** The label and tone of each state on the map. */
import type { ComponentView, MemberView, NodeView, PodView, Power } from '../../model.js'
import type { State, Tone } from '../parts/status.js'

export const powerStates: Readonly<Record<Power, State>> = {
  on: { tone: 'good', label: 'Running' },
  off: { tone: 'bad', label: 'Off' },
  paused: { tone: 'paused', label: 'Paused' },
}

export function nodeState({ power = 'on', partition, isReady, isSilent, isCordoned }: NodeView, isStale: boolean): State {
  if (power !== 'on') return powerStates[power]
  if (partition !== undefined) return { tone: 'bad', label: 'Partitioned' }
  if (isReady === undefined) return { tone: 'unknown', label: isStale ? 'On' : 'Not registered' }
  if (isStale) return { tone: 'unknown', label: isReady ? 'Was Ready' : 'Was NotReady' }
  if (!isReady) return { tone: 'bad', label: 'NotReady' }
  if (isSilent) return { tone: 'warning', label: 'No heartbeat' }
  return isCordoned ? { tone: 'warning', label: 'Cordoned' } : { tone: 'good', label: 'Ready' }
}

/** Returns whether the node's kubelet can be expected to keep the status of its pods current. */
export function isReporting({ power = 'on', partition, isReady, isSilent }: NodeView): boolean {
  return power === 'on' && partition === undefined && isReady === true && !isSilent
}

export function podTone({ isReady, state }: PodView, isCurrent: boolean): Tone {
  if (!isCurrent) return 'unknown'
  if (isReady) return 'good'
  return /^(Pending|ContainerCreating|PodInitializing|Terminating|NotReady)$/.test(state) ? 'warning' : 'bad'
}

export function componentState({ state, ready }: ComponentView): State {
  if (ready) return { tone: 'good', label: 'Ready' }
  if (state === 'Running') return { tone: 'warning', label: 'Not ready' }
  return { tone: state === 'Paused' ? 'paused' : state === 'Unknown' ? 'unknown' : 'bad', label: state }
}

export const memberStates: Readonly<Record<MemberView['role'], State>> = {
  leader: { tone: 'good', label: 'Leader' },
  follower: { tone: 'good', label: 'Follower' },
  member: { tone: 'good', label: 'Ready' },
  leaderless: { tone: 'warning', label: 'No leader' },
  isolated: { tone: 'bad', label: 'Isolated' },
  learner: { tone: 'warning', label: 'Learner' },
  outsider: { tone: 'bad', label: 'Not a member' },
  replaced: { tone: 'bad', label: 'Replaced' },
  down: { tone: 'bad', label: 'Down' },
}
