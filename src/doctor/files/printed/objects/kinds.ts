/** Recognizes the kind of a description, and passes descriptions and rows to the reader of their kind. */
import type { OwnerReference } from '../../../../api/types/meta-v1.js'
import { ageMsOf, timestampOf } from '../text/ages.js'
import type { Command } from '../text/command.js'
import type { DescriptionPart } from '../text/parts.js'
import type { Row } from '../text/table.js'
import { Fields, labelsIn } from './fields.js'
import { describedNode, listedNode } from './node.js'
import { describedPod, listedPod } from './pod.js'
import type { PrintedObject, Shown } from './printed-object.js'
import { describedQuota } from './quota.js'
import { describedService, listedEndpoints, listedService } from './service.js'
import { describedClaim, describedConfigMap, describedStorageClass, describedVolume, listedClaim } from './storage.js'
import { describedAutoscaler, describedWorkload, listedAutoscaler, listedJob, listedWorkload } from './workloads.js'

interface Reader {
  /** Matches the name of a field by which a description shows this kind, unless it shows an earlier one. */
  readonly signature?: RegExp
  readonly described?: (lines: readonly string[]) => Shown & { readonly isWhole?: boolean }
  readonly listed?: (row: Row) => Shown
}

const workload = { described: describedWorkload, listed: listedWorkload }
const nameOnly = { described: () => ({}), listed: () => ({}) }

const readers: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ['CronJob', { signature: /^Concurrency Policy$/, ...nameOnly }],
  ['Job', { signature: /^(?:Parallelism|Pods Statuses)$/, ...nameOnly, listed: listedJob }],
  ['Deployment', { signature: /^(?:StrategyType|NewReplicaSet)$/, ...workload }],
  ['DaemonSet', { signature: /^Desired Number of Nodes Scheduled$/, ...workload }],
  ['StatefulSet', { signature: /^(?:Update Strategy|Volume Claims)$/, ...workload }],
  ['ReplicaSet', { signature: /^Pods Status$/, ...workload }],
  ['HorizontalPodAutoscaler', { signature: /^Min replicas$/, described: describedAutoscaler, listed: listedAutoscaler }],
  ['Node', { signature: /^(?:Roles|Taints|Unschedulable|Allocatable|System Info)$/, described: describedNode, listed: listedNode }],
  ['Service', { signature: /^(?:TargetPort|Session Affinity)$/, described: describedService, listed: listedService }],
  ['Endpoints', { signature: /^Subsets$/, ...nameOnly, listed: listedEndpoints }],
  ['StorageClass', { signature: /^IsDefaultClass$/, ...nameOnly, described: describedStorageClass }],
  ['PersistentVolume', { signature: /^Reclaim Policy$/, ...nameOnly, described: describedVolume }],
  ['PersistentVolumeClaim', { signature: /^(?:Used By|Mounted By|Access Modes)$/, described: describedClaim, listed: listedClaim }],
  [
    'Pod',
    {
      signature: /^(?:Node|Priority|Containers|Container ID|(?:Last )?State|Restart Count|QoS Class|Tolerations|Volumes|Mounts)$/,
      described: describedPod,
      listed: listedPod,
    },
  ],
  ['ConfigMap', { ...nameOnly, described: describedConfigMap }],
  ['Secret', nameOnly],
  ['ResourceQuota', { ...nameOnly, described: describedQuota }],
])

/** Returns whether the doctor reads the fields of this kind. The lines of other kinds remain plain text. */
export const isReadKind = (kind: string | undefined): boolean => readers.has(kind ?? '')

/** Returns the kind of a description, if its fields or its command show it. */
export function describedKind({ lines, command }: DescriptionPart): string | undefined {
  const data = lines.indexOf('====')
  const fields = Fields.of(data < 0 ? lines : lines.slice(0, data))
  // The generic format of custom resources can have any field.
  if (fields.has('API Version')) return fields.value('Kind')
  if (command?.verb === 'describe' && command.kind) return command.kind
  if (data >= 0) return fields.has('Type') ? 'Secret' : 'ConfigMap'
  const [kind] = [...readers].find(([, { signature }]) => fields.all.some(({ name }) => signature?.test(name))) ?? []
  if (kind || !fields.has('Conditions')) return kind
  if (lines.some((line) => /^(?:Memory|Disk)Pressure /.test(line))) return 'Node'
  return lines.some((line) => /^(?:PodScheduled|Initialized) /.test(line)) ? 'Pod' : undefined
}

export function describedObject(kind: string, { lines, command, events }: DescriptionPart): PrintedObject {
  const isCut = !lines[0]?.startsWith('Name:')
  const head = Fields.of(isCut ? [] : lines)
  const shown = readers.get(kind)?.described?.(lines) ?? {}
  const named = command?.verb === 'describe' ? command : undefined
  return {
    // The descriptions of Secrets and ResourceQuotas end without events.

    isWhole: !isCut && (events !== undefined || kind === 'Secret' || kind === 'ResourceQuota'),
    ...shown,
    kind,
    name: head.value('Name') ?? named?.name,
    namespace: head.value('Namespace') ?? named?.namespace,
    metadata: {
      labels: head.labels('Labels'),
      creationTimestamp: timestampOf(head.value('CreationTimestamp')),
      ownerReferences: ownersIn(head.value('Controlled By') ?? head.value('Controllers')),
      ...shown.metadata,
    },
  }
}

function ownersIn(text: string | undefined): OwnerReference[] | undefined {
  const [kind, name] = text?.split('/') ?? []
  return kind && name ? [{ apiVersion: '', kind, name, uid: '', controller: true }] : undefined
}

export function listedObject(kind: string, row: Row, command: Command | undefined): PrintedObject {
  const { name, cells } = row
  return {
    ...readers.get(kind)?.listed?.({ ...row, kind }),
    kind,
    name,
    namespace: cells.NAMESPACE ?? command?.namespace,
    metadata: { labels: labelsIn(cells.LABELS) },
    isWhole: false,
    ageMs: ageMsOf(cells.AGE),
  }
}
