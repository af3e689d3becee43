import { mayRestartAll } from '../../api/pods/restart.js'
import type { ContainerStatus, Pod, PodCondition, PodStatus } from '../../api/types/core-v1.js'
import { isSidecar, isTerminalPhase } from './containers.js'

/** The conditions that stay in the status whether they are true or false. */
const permanentConditions = [
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'AllContainersRestarting',
] as const
/** The conditions that are present only while they are true. */
export const transientConditions = ['PodResizePending', 'PodResizeInProgress'] as const
/** The conditions that a kubelet owns. Others (readiness gates, DisruptionTarget) belong to their writers and are left alone. */
export const kubeletConditions = [...permanentConditions, ...transientConditions] as const

/** kube-scheduler sets this condition after it has tried to make room for a deferred resize. It tries again when the kubelet removes it. */
export const schedulerEvaluation = 'SchedulerEvaluationCompleted'

export function hasSchedulerEvaluation(status: PodStatus | undefined): boolean {
  return status?.conditions?.some(({ type, reason }) => type === schedulerEvaluation && reason === 'DeferredPodResize') ?? false
}

export interface ConditionInput {
  readonly pod: Pod
  readonly phase: string
  readonly hasSandbox: boolean
  readonly init: readonly ContainerStatus[]
  readonly containers: readonly ContainerStatus[]
  /** True if a container exit triggered RestartAllContainers. */
  readonly restartsAll: boolean
  readonly at: string
}

type ConditionState = { readonly status: 'True' | 'False'; readonly reason?: string; readonly message?: string }

/** The kubelet's conditions, keeping lastTransitionTime where the status did not change. */
export function conditionsOf(input: ConditionInput, old: readonly PodCondition[]): PodCondition[] {
  const containersReady = containersReadyCondition(input)
  const states: Record<(typeof permanentConditions)[number], ConditionState> = {
    PodReadyToStartContainers: { status: input.hasSandbox && !isTerminalPhase(input.phase) ? 'True' : 'False' },
    Initialized: initializedCondition(input, old),
    Ready: readyCondition(input, containersReady, old),
    ContainersReady: containersReady,
    PodScheduled: { status: 'True' },
    AllContainersRestarting: restartingCondition(input),
  }
  const generation = input.pod.metadata.generation
  const { spec } = input.pod
  const reported =
    spec && mayRestartAll(spec) ? permanentConditions : permanentConditions.filter((type) => type !== 'AllContainersRestarting')
  return reported.map((type) => {
    const before = old.find((condition) => condition.type === type)
    const { status, reason, message } = states[type]
    return {
      type,
      ...(generation ? { observedGeneration: generation } : {}),
      status,
      lastTransitionTime: before?.status === status && before.lastTransitionTime ? before.lastTransitionTime : input.at,
      ...(reason ? { reason } : {}),
      ...(message ? { message } : {}),
    }
  })
}

function initializedCondition({ pod, phase, init }: ConditionInput, old: readonly PodCondition[]): ConditionState {
  if (phase === 'Succeeded') return { status: 'True', reason: 'PodCompleted' }
  const waiting = (pod.spec?.initContainers ?? [])
    .filter((container) => {
      const status = init.find((candidate) => candidate.name === container.name)
      return isSidecar(container) ? !status?.started : status?.state?.terminated?.exitCode !== 0
    })
    .map((container) => container.name)
  // A pod stays initialized while its containers restart in place.
  const isInitialized =
    pod.spec !== undefined && mayRestartAll(pod.spec) && old.some(({ type, status }) => type === 'Initialized' && status === 'True')
  if (waiting.length === 0 || isInitialized) return { status: 'True' }
  return { status: 'False', reason: 'ContainersNotInitialized', message: `containers with incomplete status: [${waiting.join(' ')}]` }
}

/** Returns the AllContainersRestarting condition (KEP-5532). */
function restartingCondition({ phase, restartsAll }: ConditionInput): ConditionState {
  if (phase === 'Succeeded') return { status: 'False', reason: 'PodCompleted' }
  if (phase === 'Failed') return { status: 'False', reason: 'PodFailed' }
  if (!restartsAll) return { status: 'False' }
  return { status: 'True', reason: 'RestartAllContainersStarted', message: 'container exited with restart policy rule' }
}

function containersReadyCondition({ pod, phase, init, containers }: ConditionInput): ConditionState {
  if (phase === 'Succeeded') return { status: 'False', reason: 'PodCompleted' }
  if (phase === 'Failed') return { status: 'False', reason: 'PodFailed' }
  const sidecars = (pod.spec?.initContainers ?? []).filter(isSidecar)
  const unready = [...sidecars, ...(pod.spec?.containers ?? [])]
    .filter(({ name }) => !(containers.find((status) => status.name === name) ?? init.find((status) => status.name === name))?.ready)
    .map(({ name }) => name)
  if (unready.length === 0) return { status: 'True' }
  return { status: 'False', reason: 'ContainersNotReady', message: `containers with unready status: [${unready.join(' ')}]` }
}

/** A pod is Ready if ContainersReady and all readiness gates are true (KEP-580). */
function readyCondition({ pod }: ConditionInput, containersReady: ConditionState, old: readonly PodCondition[]): ConditionState {
  if (containersReady.status === 'False') return containersReady
  const unmet: string[] = []
  for (const { conditionType } of pod.spec?.readinessGates ?? []) {
    const gate = old.find((condition) => condition.type === conditionType)
    if (!gate) unmet.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`)
    else if (gate.status !== 'True') unmet.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${gate.status}`)
  }
  if (unmet.length === 0) return { status: 'True' }
  return { status: 'False', reason: 'ReadinessGatesNotReady', message: unmet.join(', ') }
}
