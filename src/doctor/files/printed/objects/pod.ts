/** Reads a pod from its description or its row. */
import type { Container, ContainerState, ContainerStatus, PodSpec, PodStatus } from '../../../../api/types/core-v1.js'
import { lastRunOf } from '../../../objects/workloads.js'
import { timestampOf } from '../text/ages.js'
import type { Row } from '../text/table.js'
import { containerField, containersIn, type DescribedContainer } from './containers.js'
import { Fields, numberIn } from './fields.js'
import { conditionsIn, podSpecOf, sections } from './pod-spec.js'
import { placeholders, type Shown } from './printed-object.js'

const phases = ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'] as const
const phaseOf = (printed: string | undefined): PodStatus['phase'] => phases.find((phase) => phase === printed)

/** Returns the pod, and whether the description has all of its containers' settings. */
export function describedPod(lines: readonly string[]): Shown & { readonly isWhole: boolean } {
  const parts = Fields.of(withContainersHeading(lines), sections)
  const head = Fields.of(parts.head)
  const [init = [], regular = []] = ['Init Containers', 'Containers'].map((name) => containersIn(parts.items(name)))
  const conditions = conditionsIn(parts.items('Conditions'))
  const printedStatus = head.value('Status')
  const status: PodStatus = {
    phase: phaseOf(printedStatus),
    reason: head.value('Reason'),
    message: head.text('Message'),
    podIP: head.value('IP'),
    startTime: timestampOf(head.value('Start Time')),
    conditions,
    initContainerStatuses: statusesIn(init),
    containerStatuses: statusesIn(regular),
  }
  const spec = podSpecOf(head, parts)
  const isInitialized = conditions.some(({ type, status }) => type === 'Initialized' && status === 'True')
  const [nodeName, hostIP] = head.value('Node')?.split('/') ?? []
  const ready = conditions.find(({ type }) => type === 'Ready')?.status
  const areReady = regular.length > 0 && regular.every((each) => each.isReady)
  const isWorking = printedStatus === 'Succeeded' || (!printedStatus?.startsWith('Terminating') && (ready ? ready === 'True' : areReady))
  return {
    spec: {
      ...spec,
      // An empty name shows that the pod has no node, which differs from an unknown one.
      nodeName: head.has('Node') ? (nodeName ?? '') : undefined,
      hostNetwork: hostIP !== undefined && hostIP === status.podIP,
      containers: spec.containers.length > 0 ? spec.containers : undefined,
      // A description leaves out the restartPolicy of a sidecar, but no other init container runs in an initialized pod.
      initContainers: init.map(({ container, status }) =>
        isInitialized && status?.state?.running ? { ...container, restartPolicy: 'Always' } : container,
      ),
    },
    status,
    isWorking,
    problem: isWorking ? undefined : problemOf(printedStatus ?? (head.has('Node') && !nodeName ? 'Pending' : undefined), status),
    isWhole: head.has('Name') && parts.has('Tolerations') && regular.length > 0 && [...init, ...regular].every((each) => each.isWhole),
  }
}

/** Adds the heading that a paste lacks if it starts inside a container. */
function withContainersHeading(lines: readonly string[]): readonly string[] {
  const [first] = Fields.of(lines, new RegExp(`${sections.source}|${containerField.source}`)).all
  if (!first || sections.test(first.name)) return lines
  const at = lines.findIndex((line) => line.startsWith(`${first.name}:`))
  const start = /^[a-z\d-]+:$/.test(lines[at - 1] ?? '') ? at - 1 : at
  return lines.toSpliced(start, 0, lines.includes('Containers:') ? 'Init Containers:' : 'Containers:')
}

function statusesIn(containers: readonly DescribedContainer[]): ContainerStatus[] | undefined {
  const statuses = containers.flatMap(({ status }) => status ?? [])
  return statuses.length > 0 ? statuses : undefined
}

function problemOf(printed: string | undefined, status: PodStatus): string | undefined {
  const states = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
  const { exitCode } = states.map((each) => (each.ready ? undefined : lastRunOf(each))).find((run) => run?.exitCode) ?? {}
  if (exitCode) return `has a container that exited with code ${exitCode}`
  const shown = status.reason ?? states.find(({ state }) => state?.waiting?.reason)?.state?.waiting?.reason ?? printed
  if (shown && shown !== 'Running') return `has the status ${shown}`
  const isUnready = status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'False')
  return isUnready ? 'is not ready' : undefined
}

const waitingReasons = /BackOff$|^Err|^InvalidImageName$|^(?:Create|Run)Container\w*Error$|^ContainerCreating$|^PodInitializing$/

export function listedPod({ cells }: Row): Shown {
  const printed = cells.STATUS ?? ''
  const [ready = 0, total = 0] = (cells.READY ?? '').split('/').map(Number)
  const isDone = printed === 'Completed' || printed === 'Succeeded'
  const restartCount = numberIn(cells.RESTARTS) ?? 0
  const isWorking = (isDone && restartCount === 0) || (printed === 'Running' && ready === total)
  const isInit = printed.startsWith('Init:')
  const state = stateOf(printed.replace(/^Init:/, ''))
  const container: Container = { name: placeholders.container, image: placeholders.image }
  const statuses = state && [{ ...container, imageID: '', state, ready: isWorking, restartCount }]
  const spec: Partial<PodSpec> = {
    nodeName: cells.NODE === '<none>' ? '' : cells.NODE,
    ...(isInit ? { initContainers: [container] } : {}),
  }
  const problem = printed === 'Running' ? `has ${ready} of ${total} containers ready` : `has the status ${printed}`
  return {
    spec,
    status: {
      phase: isDone && isWorking ? 'Succeeded' : phaseOf(printed),
      conditions: [{ type: 'Ready', status: isWorking ? 'True' : 'False' }],
      [isInit ? 'initContainerStatuses' : 'containerStatuses']: statuses,
    },
    isWorking,
    problem: isWorking || !printed ? undefined : problem,
  }
}

/** Returns the state of the container that gives the pod its status, as far as that status shows it. */
function stateOf(printed: string): ContainerState | undefined {
  if (printed === 'Running') return { running: {} }
  if (printed === 'OOMKilled') return { terminated: { reason: printed, exitCode: 137 } }
  return waitingReasons.test(printed) ? { waiting: { reason: printed } } : undefined
}
