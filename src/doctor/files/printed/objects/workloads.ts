/** Reads Deployments, ReplicaSets, StatefulSets and DaemonSets from their descriptions and rows. */
import type { Row } from '../text/table.js'
import { Fields, numberIn } from './fields.js'
import { conditionsIn, podSpecOf, sections } from './pod-spec.js'
import { readiness, type Shown } from './printed-object.js'

export function describedWorkload(lines: readonly string[]): Shown {
  const parts = Fields.of(lines, sections)
  const halves = Fields.of(parts.head, /^Pod Template$/)
  const [own, template] = [Fields.of(halves.head), Fields.of(halves.items('Pod Template'))]
  const count = (word: string): number | undefined => numberIn(own.value('Replicas'), new RegExp(String.raw`\b(\d+) ${word}`))
  const nodes = (name: string): number | undefined => numberIn(own.value(name))
  const wanted = count('desired') ?? nodes('Desired Number of Nodes Scheduled')
  const available = count('available') ?? nodes('Number of Nodes Scheduled with Available Pods')
  // The other kinds show only how many pods run.
  const ready = available ?? numberIn(own.value('Pods Status'))
  // The conditions have no messages here, so the checks must read the events instead.
  const isRejected = conditionsIn(parts.items('Conditions')).some(({ type, status }) => type === 'ReplicaFailure' && status === 'True')
  return {
    spec: {
      replicas: count('desired'),
      selector: { matchLabels: own.labels('Selector') },
      template: { metadata: { labels: template.labels('Labels') }, spec: podSpecOf(template, parts) },
    },
    status: {
      replicas: count('(?:total|current)'),
      updatedReplicas: count('updated'),
      readyReplicas: ready,
      desiredNumberScheduled: nodes('Desired Number of Nodes Scheduled'),
      currentNumberScheduled: nodes('Current Number of Nodes Scheduled'),
      updatedNumberScheduled: nodes('Number of Nodes Scheduled with Up-to-date Pods'),
      numberReady: nodes('Number of Nodes Scheduled with Available Pods'),
    },
    ...(isRejected ? { problem: 'cannot create its pods (FailedCreate)' } : readiness(ready, wanted)),
  }
}

export function listedWorkload({ kind, cells }: Row): Shown {
  const ready = numberIn(cells.READY ?? cells.AVAILABLE)
  const wanted = numberIn(cells.DESIRED) ?? numberIn(cells.READY, /^\d+\/(\d+)/)
  const [current, updated] = [numberIn(cells.CURRENT), numberIn(cells['UP-TO-DATE'])]
  if (kind === 'DaemonSet') {
    const status = { desiredNumberScheduled: wanted, currentNumberScheduled: current, updatedNumberScheduled: updated, numberReady: ready }
    return { status, ...readiness(ready, wanted) }
  }
  return {
    spec: { replicas: wanted },
    status: { replicas: current, updatedReplicas: updated, readyReplicas: ready },
    ...readiness(ready, wanted),
  }
}

/** A Job that runs has completed nothing either, so only the status column of v1.30 and later shows a failure. */
export const listedJob = ({ cells }: Row): Shown => (cells.STATUS === 'Failed' ? { problem: 'has the status Failed' } : {})

export function describedAutoscaler(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const [kind, name] = fields.value('Reference')?.split('/') ?? []
  const conditions = conditionsIn(lines)
  const isWorking = conditions.some(({ type, status }) => type === 'ScalingActive' && status === 'True')
  return { spec: name ? { scaleTargetRef: { kind, name } } : undefined, status: { conditions }, isWorking }
}

export function listedAutoscaler({ cells }: Row): Shown {
  const [kind, name] = cells.REFERENCE?.split('/') ?? []
  const problem = cells.TARGETS?.includes('<unknown>') ? 'has no value for a metric' : undefined
  return { spec: name ? { scaleTargetRef: { kind, name } } : undefined, problem }
}
