/** Reduces a custom resource to the fields that the checks read. Its other fields can hold credentials under any name. */
import { isCustomGroup } from '../resources/custom-objects.js'
import { type Fields, fieldsOf, itemsOf } from '../objects/fields.js'
import { holdFields, isUnanswered } from '../resources/health.js'
import { inventoryOf } from '../resources/products.js'
import { labelsOf, type Link, linksIn } from '../resources/references.js'
import {
  conditionsIn,
  errorIn,
  failedState,
  finishTimeIn,
  nestedFailureIn,
  reportsHold,
  reportsSuccess,
  reportsWaiting,
} from '../resources/status.js'

export function isCustomList(path: string): boolean {
  const [, group] = /^\/apis\/([^/]+)\/[^/]+\/[^/]/.exec(path) ?? []
  return group !== undefined && isCustomGroup(group)
}

/** The parts of a reference such as `issuerRef`, and the fields whose name implies the kind that they refer to. */
const referenceField =
  /^(?:apiGroup|apiVersion|group|name|namespace|(?:secret|service|serviceAccount|claim|cluster|class|(?:gateway|ingress|priority|runtime|storage)Class)Name)$/

/** Returns whether a string in a reduced spec identifies another object, by its field and by its form. */
export function isReferencePart(field: string, value: string): boolean {
  return field === 'kind' ? /^[A-Za-z][A-Za-z\d]*$/.test(value) : referenceField.test(field) && /^[a-z\d.:-]+(?:\/v\w+)?$/.test(value)
}

export function reducedList({ metadata, items }: Fields): Fields {
  return { metadata, items: itemsOf(items).map(reduced) }
}

function reduced({ metadata, spec, status }: Fields): Fields {
  const wanted = fieldsOf(spec)
  const settings = {
    ...only(wanted, Object.keys(holdFields)),
    target: only(wanted.target, ['name']),
    destination: only(wanted.destination, ['name']),
  }
  const links = linksIn(spec).reduce<unknown>((kept, link) => withValue(kept, spec, link.path.slice(1), reducedLink(link)), settings)
  return { metadata, spec: links, ...(isUnanswered(status) ? {} : { status: reducedStatus(fieldsOf(status)) }) }
}

/** Moves each report to the most common field for it, because the redactor hides the strings in fields that it does not know. */
function reducedStatus(status: Fields): Fields {
  const state = failedState(status)
  const nested = nestedFailureIn(status)
  const report = state && { status: state.word, message: state.message }
  return {
    ...only(status, ['observedGeneration']),
    conditions: conditionsIn(status).map((each) => only(each, ['type', 'status', 'reason', 'message', 'lastTransitionTime'])),
    [state?.field === 'health' ? 'health' : 'state']: report,
    phase: reportsHold(status) ? 'Suspended' : reportsSuccess(status) ? 'Succeeded' : reportsWaiting(status) ? 'Pending' : undefined,
    [nested?.isCurrent ? 'part' : 'lastPart']: nested && { phase: 'Failed', message: nested.message },
    error: errorIn(status) ? { message: errorIn(status) } : undefined,
    completionTime: finishTimeIn(status),
    resources: inventoryOf(status),
  }
}

function reducedLink({ form, field, value }: Link): unknown {
  if (form === 'name') return value
  if (form === 'object') return only(value, ['apiGroup', 'apiVersion', 'group', 'kind', 'name', 'namespace'])
  const labels = Object.fromEntries(labelsOf(field, fieldsOf(value)))
  return fieldsOf(value).matchLabels ? { matchLabels: labels } : labels
}

/** Returns a copy of `kept` with the value at the path. `original` shows which steps of the path are lists. */
function withValue(kept: unknown, original: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value
  if (!Array.isArray(original)) return { ...fieldsOf(kept), [key]: withValue(fieldsOf(kept)[key], fieldsOf(original)[key], rest, value) }
  const items: readonly unknown[] = Array.isArray(kept) ? kept : original.map(() => ({}))
  return items.with(Number(key), withValue(items[Number(key)], original[Number(key)], rest, value))
}

function only(value: unknown, keys: readonly string[]): Fields {
  return Object.fromEntries(Object.entries(fieldsOf(value)).filter(([key, item]) => keys.includes(key) && typeof item !== 'object'))
}
