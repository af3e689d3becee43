/** Chooses requests for one widget. The same seed and the same responses give the same requests. */
import type { Random } from '../../../../src/base/random.js'
import type { Call } from '../client.js'
import { collection, type Field, fieldNames, fields, type Values, type Version, valuesOf, versions, type Widget, widget } from './widget.js'

export const widgetName = 'sample'
export const selectRed = (version: Version): string => `fieldSelector=${fields.color[version]}%3Dred`

const statusFields = fieldNames.filter((field) => fields[field].v1.startsWith('status.'))
const specFields = fieldNames.filter((field) => !statusFields.includes(field))

/** Few choices make managers share values. The schema rejects -1, and admission rejects black. */
const choices: Record<Field, readonly unknown[]> = {
  replicas: [0, 1, 1, 2, 2, 3, 3, -1],
  color: ['red', 'red', 'red', 'green', 'blue', 'black'],
  finish: ['gloss', 'satin'],
  note: ['first', 'second'],
  ports: [[{ name: 'http', port: 80 }], [{ name: 'dns', port: 53 }], [{ name: 'http', port: 8080 }, { name: 'dns' }]],
  args: [['-a'], ['-a', '-b']],
  env: [{ A: '1' }, { B: '1' }, { A: '2', C: '1' }],
  ready: [0, 1, 2],
  phase: ['Pending', 'Running'],
}

/** Returns the next request. `current` is the stored widget, if it exists. */
export function nextCall(random: Random, namespace: string, current: Widget | undefined): Call {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T
  const version = pick(versions)
  const base = collection(version, namespace)
  const path = `${base}/${widgetName}`
  const metadata = { name: widgetName }
  const dryRun = random.next() < 0.05 ? '&dryRun=All' : ''
  // Kubernetes merges update entries by their age when there are more than ten. A single updater has at most nine.
  const editor = `?fieldManager=editor${dryRun}`

  const some = (names: readonly Field[], ...more: readonly unknown[]): Values =>
    Object.fromEntries(names.filter(() => random.next() < 0.45).map((field) => [field, pick([...choices[field], ...more])]))
  const partial = (values: Values): Widget => widget(version, metadata, values)
  const scale = (): object => ({ apiVersion: 'autoscaling/v1', kind: 'Scale', metadata, spec: { replicas: pick([1, 2, 3]) } })
  const patch = (type: string, suffix: string, body: object): Call => ({
    method: 'PATCH',
    path: path + suffix,
    contentType: `application/${type}`,
    body,
  })
  const apply = (subresource: string, body: object): Call =>
    patch('apply-patch+yaml', `${subresource}?fieldManager=${pick(['alpha', 'beta', 'gamma'])}&force=${pick([true, false])}${dryRun}`, body)
  const merge = (subresource: string, body: object): Call => patch('merge-patch+json', subresource + editor, body)
  const update = (subresource: string, body: object): Call => ({ method: 'PUT', path: path + subresource + editor, body })
  const applySpec = (): Call => apply('', partial(some(specFields)))

  if (!current) return random.next() < 0.5 ? applySpec() : { method: 'POST', path: base + editor, body: partial(some(fieldNames)) }

  const stored = valuesOf(current)
  const edited = (): Widget => widget(version, current.metadata, { ...stored, ...some(fieldNames, undefined) })
  const jsonPatch = (): Call => {
    const present = specFields.filter((field) => stored[field] !== undefined)
    if (present.length === 0) return applySpec()
    const field = pick(present)
    const pointer = `/${fields[field][version].replaceAll('.', '/')}`
    return patch('json-patch+json', editor, [
      { path: pointer, ...pick([{ op: 'remove' }, { op: 'replace', value: pick(choices[field]) }]) },
    ])
  }
  return pick<() => Call>([
    ...Array.from({ length: 7 }, () => applySpec),
    () => update('', edited()),
    () => merge('', partial(some(specFields, null))),
    jsonPatch,
    () => apply('/status', partial(some(fieldNames))),
    () => update('/status', edited()),
    () => merge('/status', partial(some(statusFields, null))),
    // Server-side apply is left out: with a conversion webhook, Kubernetes fails it on this subresource with an internal error.
    () => update('/scale', scale()),
    () => merge('/scale', scale()),
    () => ({ method: 'GET', path: pick([path, `${path}/status`, `${path}/scale`]) }),
    () => ({ method: 'GET', path: `${base}?${selectRed(version)}` }),
    () => ({ method: 'DELETE', path: pick([path, `${base}?${selectRed(version)}`]) }),
  ])()
}
