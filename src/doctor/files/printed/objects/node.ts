/** Reads a node from its description or its row. */
import type { Taint } from '../../../../api/types/core-v1.js'
import type { Row } from '../text/table.js'
import { quantities } from './containers.js'
import { Fields } from './fields.js'
import { conditionsIn } from './pod-spec.js'
import { phaseState, type Shown } from './printed-object.js'

export function describedNode(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const conditions = conditionsIn(lines)
  const taints = fields.items('Taints').flatMap(taintOf)
  const isTaintedUnready = taints.some(({ key }) => /^node\.kubernetes\.io\/(?:not-ready|unreachable)$/.test(key))
  const ready = conditions.find(({ type }) => type === 'Ready')?.status ?? (isTaintedUnready ? 'False' : undefined)
  return {
    spec: {
      taints,
      unschedulable: fields.value('Unschedulable') === 'true',
      providerID: fields.value('ProviderID'),
    },
    status: {
      conditions,
      capacity: quantities(fields, 'Capacity'),
      allocatable: quantities(fields, 'Allocatable'),
      nodeInfo: { containerRuntimeVersion: fields.value('Container Runtime Version'), kubeletVersion: fields.value('Kubelet Version') },
    },
    ...phaseState(ready && (ready === 'True' ? 'Ready' : 'NotReady'), /^Ready/),
  }
}

function taintOf(line: string): Taint[] {
  const [, key, value, effect] = /^([\w./-]+)(?:=([\w.-]*))?:(\w+)$/.exec(line) ?? []
  return key && effect ? [{ key, value, effect: effect as Taint['effect'] }] : []
}

/** NotReady stands for both False and Unknown, which have different causes, so a row gives no condition. */
export const listedNode = ({ cells }: Row): Shown => phaseState(cells.STATUS, /^Ready/)
