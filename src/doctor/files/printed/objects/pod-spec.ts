/** Reads the sections that the descriptions of pods and of pod templates share. */
import type { NodeCondition, PodSpec, Toleration, Volume } from '../../../../api/types/core-v1.js'
import { date, timestampOf } from '../text/ages.js'
import { containersIn } from './containers.js'
import { Fields } from './fields.js'

/** The fields that have fields of their own, or that follow such a field. */
export const sections: RegExp =
  /^(?:(?:Init |Ephemeral )?Containers|Readiness Gates|Conditions|Volumes|QoS (?:Class|Tier)|Node-Selectors|Tolerations|Topology Spread Constraints|(?:Old|New)ReplicaSets?|Volume Claims)$/

export function podSpecOf(head: Fields, parts: Fields): PodSpec {
  const containers = (name: string): PodSpec['containers'] => containersIn(parts.items(name)).map(({ container }) => container)
  return {
    serviceAccountName: head.value('Service Account'),
    initContainers: containers('Init Containers'),
    containers: containers('Containers'),
    volumes: new Fields(parts.items('Volumes'), (_, next) => next.startsWith('Type:')).all.map(({ name, lines }) => ({
      name,
      ...sourceOf(Fields.of(lines)),
    })),
    nodeSelector: parts.labels('Node-Selectors'),
    tolerations: parts.items('Tolerations').flatMap(tolerationOf),
  }
}

/** A volume whose field Optional was cut off counts as optional, so that no check takes it for a reason. */
function sourceOf(fields: Fields): Omit<Volume, 'name'> {
  const optional = fields.value('Optional') !== 'false'
  switch (fields.value('Type')?.split(' ')[0]) {
    case 'ConfigMap':
      return { configMap: { name: fields.value('Name'), optional } }
    case 'Secret':
      return { secret: { secretName: fields.value('SecretName'), optional } }
    case 'PersistentVolumeClaim':
      return fields.has('ClaimName') ? { persistentVolumeClaim: { claimName: fields.value('ClaimName') ?? '' } } : {}
    case 'HostPath':
      return { hostPath: { path: fields.value('Path') ?? '' } }
    case 'EmptyDir':
      return { emptyDir: { medium: fields.value('Medium'), sizeLimit: fields.value('SizeLimit') } }
    default:
      return {}
  }
}

/** Old versions of kubectl leave out the operator Exists, so a toleration without a value gets it. */
function tolerationOf(line: string): Toleration[] {
  const match = /^(?:(?!op=)([\w./-]+)(?:=([\w.-]*))?)?(?::(\w+))?(?: ?op=Exists)?(?: for (\d+)s)?$/.exec(line)
  if (!match) return []
  const [, key, value, effect, seconds] = match
  return [
    {
      key,
      value,
      effect: effect as Toleration['effect'],
      operator: value ? 'Equal' : 'Exists',
      tolerationSeconds: seconds ? Number(seconds) : undefined,
    },
  ]
}

const conditionRow = new RegExp(String.raw`^([\w./-]+) +(True|False|Unknown)\b(?: +(${date}) +(${date}))?(?: +(\S+)(?: +(.+))?)?`)

/** Returns the rows of the table Conditions, which has more columns for some kinds than for others. */
export function conditionsIn(lines: readonly string[]): NodeCondition[] {
  return lines.flatMap((line) => {
    const [, type, status, heartbeat, transition, reason, message] = conditionRow.exec(line) ?? []
    if (!type || !status) return []
    return [{ type, status, lastHeartbeatTime: timestampOf(heartbeat), lastTransitionTime: timestampOf(transition), reason, message }]
  })
}
