/** Reduces a custom resource to the fields that the checks read. Its other fields can hold credentials under any name. */
import { isRecord } from '../../../base/record.js'
import { isCustomGroup } from '../../checks/resources/custom-objects.js'
import { type Fields, fieldsOf, itemsOf } from '../../checks/resources/fields.js'
import { finishFields, holdFields } from '../../checks/resources/health.js'
import { foreignField, referenceDepthMax, referenceField } from '../../checks/resources/references.js'

export function isCustomList(path: string): boolean {
  const [, group] = /^\/apis\/([^/]+)\/[^/]+\/[^/]/.exec(path) ?? []
  return group !== undefined && isCustomGroup(group)
}

export function reducedList({ metadata, items }: Fields): Fields {
  return { metadata, items: itemsOf(items).map(reduced) }
}

function reduced({ metadata, spec, status }: Fields): Fields {
  const [wanted, actual] = [fieldsOf(spec), fieldsOf(status)]
  const reports = {
    ...only(actual, ['phase', 'state', 'reason', 'message', 'observedGeneration', ...finishFields]),
    conditions: itemsOf(actual.conditions).map((each) => only(each, ['type', 'status', 'reason', 'message', 'lastTransitionTime'])),
    health: only(actual.health, ['status', 'message']),
    resources: itemsOf(actual.resources).map(asReference),
  }
  return {
    metadata,
    spec: {
      ...fieldsOf(referencesIn(spec, 'spec', 1)),
      ...only(wanted, [...holdFields, 'secretName']),
      target: only(wanted.target, ['name']),
    },
    ...(Object.keys(actual).length > 0 ? { status: reports } : {}),
  }
}

function only(value: unknown, keys: readonly string[]): Fields {
  return Object.fromEntries(Object.entries(fieldsOf(value)).filter(([key, item]) => keys.includes(key) && typeof item !== 'object'))
}

const asReference = (value: Fields): Fields => only(value, ['apiGroup', 'apiVersion', 'group', 'kind', 'name', 'namespace'])

/** Returns the references in a value at their places, or undefined if it has none. */
function referencesIn(value: unknown, field: string, depth: number): unknown {
  if (depth > referenceDepthMax || foreignField.test(field)) return undefined
  if (Array.isArray(value)) {
    const items = value.map((item) => referencesIn(item, field, depth + 1))
    return items.some(Boolean) ? items.map((item) => item ?? {}) : undefined
  }
  if (!isRecord(value)) return undefined
  if (value.name && referenceField.test(field)) return asReference(value)
  const entries = Object.entries(value).map(([key, item]) => [key, referencesIn(item, key, depth + 1)] as const)
  return entries.some(([, item]) => item) ? Object.fromEntries(entries.filter(([, item]) => item)) : undefined
}
