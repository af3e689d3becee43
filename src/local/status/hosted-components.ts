/** Describes the components that run in a kubelet's process. */
import { basename } from 'node:path'
import type { Pod } from '../../api/types/core-v1.js'
import type { ComponentStatus, HostedComponent } from './probes.js'

/** A kubelet's static pods, and the error of each invalid manifest by its file. */
export type StaticPodReport = readonly [pods: readonly Pod[], errors: Readonly<Record<string, string>>]

/** `report` is undefined if the kubelet did not respond. */
export function hostedComponents(node: string, names: readonly string[], report: StaticPodReport | undefined): HostedComponent[] {
  const [pods, errors = {}] = report ?? []
  return names.map((name) => {
    const pod = pods?.find(({ metadata }) => metadata.labels?.component === name)
    const problem = Object.entries(errors).find(([file]) => basename(file) === `${name}.yaml`)?.[1]
    const state = stateOf(pod, report !== undefined)
    return { name, node, ...state, ...(problem ? { state: pod ? state.state : 'BadManifest', message: problem } : {}) }
  })
}

function stateOf(pod: Pod | undefined, answers: boolean): Pick<ComponentStatus, 'state' | 'ready' | 'restarts' | 'message'> {
  const container = pod?.status?.containerStatuses?.[0]
  if (!pod) return { state: answers ? 'NoManifest' : 'Unknown', ready: false, restarts: 0 }
  if (!container) return { state: 'Pending', ready: false, restarts: 0 }
  const { state = {}, lastState, ready, restartCount } = container
  const ended = state.terminated ?? lastState?.terminated
  const why = state.running ? undefined : (ended?.message ?? state.waiting?.message)
  return {
    state: state.running ? 'Running' : (state.waiting?.reason ?? state.terminated?.reason ?? 'Pending'),
    ready,
    restarts: restartCount,
    ...(why ? { message: why.trim() } : {}),
  }
}
