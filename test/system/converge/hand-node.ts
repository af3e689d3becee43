/** The nodes of the recorded scenarios. Three are simulated, and the test acts as the kubelet of the fourth. */
import type { Node, Pod, PodStatus } from '../../../src/api/types/core-v1.js'
import type { Play } from './case.js'

export const handNode = 'converge-hand'
const size = { cpu: '32', memory: '256Gi', pods: '110000' }

export function scenarioNodes(): Node[] {
  const simulated = [0, 1, 2].map((index): Node => {
    const { metadata, status } = nodeOf(`converge-sim-${index}`, true)
    const labels = { ...metadata.labels, 'topology.kubernetes.io/zone': `zone-${index}` }
    return { metadata: { ...metadata, labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } }, status }
  })
  return [...simulated, { ...nodeOf(handNode, false), spec: { taints: [{ key: 'converge/hand', effect: 'NoSchedule' }] } }]
}

/** The scenarios select their nodes by these labels. */
function nodeOf(name: string, isSimulated: boolean): Node & Required<Pick<Node, 'status'>> {
  const system = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' }
  const labels = { ...system, 'converge/name': name, 'converge/sim': String(isSimulated) }
  return { metadata: { name, labels }, status: { allocatable: size, capacity: size } }
}

/** Returns the node status that a kubelet reports periodically. */
export function heartbeat(): Pick<Node, 'status'> {
  const now = new Date().toISOString().replace(/\.\d+/, '')
  return { status: { conditions: [{ type: 'Ready', status: 'True', reason: 'Played', lastHeartbeatTime: now, lastTransitionTime: now }] } }
}

const phases = { ready: 'Running', unready: 'Running', succeeded: 'Succeeded', failed: 'Failed' } as const
let addresses = 0

export function playedStatus({ spec, status }: Pod, what: Exclude<Play['status'], 'gone'>): PodStatus {
  const now = new Date().toISOString().replace(/\.\d+/, '')
  const hasEnded = what === 'succeeded' || what === 'failed'
  const state = hasEnded
    ? { terminated: { exitCode: what === 'failed' ? 1 : 0, startedAt: now, finishedAt: now } }
    : { running: { startedAt: now } }
  const isReady = what === 'ready'
  const podIP = status?.podIP ?? `10.250.${(addresses >> 8) & 255}.${addresses++ & 255}`
  const condition = (type: string) => ({ type, status: isReady ? 'True' : 'False', lastTransitionTime: now })
  return {
    phase: phases[what],
    startTime: status?.startTime ?? now,
    podIP,
    podIPs: [{ ip: podIP }],
    conditions: [{ type: 'PodScheduled', status: 'True', lastTransitionTime: now }, condition('Ready'), condition('ContainersReady')],
    containerStatuses: (spec?.containers ?? []).map(({ name, image = '' }) => ({
      name,
      image,
      imageID: '',
      restartCount: 0,
      ready: isReady,
      state,
    })),
  }
}
