/** Guesses which workload a Service was meant to select. It prefers no guess to a wrong one. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { editDistance } from '../../objects/typos.js'
import type { Template } from './templates.js'

export interface Near {
  readonly template: Template
  /** The labels in the Service's selector that the pods lack. */
  readonly asked: Readonly<Record<string, string>>
  /** The similar labels that the pods have instead, if any. */
  readonly instead: Readonly<Record<string, string>>
}

/** Returns the workload whose labels come closest to the selector. `templates` and `pods` may be from any namespace. */
export function nearestWorkload(service: Service, templates: readonly Template[], pods: readonly Pod[]): Near | undefined {
  const { name, namespace } = service.metadata
  const near = templates
    .filter(({ workload }) => workload.namespace === namespace)
    .map((template) => differenceOf(service, template))
    .filter((each) => (each.template.workload.name === name || isLikelyTypo(service, each)) && !isLabeledLater(each, pods))
  const rank = ({ template, asked }: Near) => (template.workload.name === name ? 0 : 100) + Object.keys(asked).length
  return near.sort((a, b) => rank(a) - rank(b))[0]
}

function differenceOf(service: Service, template: Template): Near {
  const labels = Object.entries(template.pod.metadata.labels ?? {})
  const asked = Object.entries(service.spec?.selector ?? {}).filter(
    ([key, value]) => !labels.some((each) => each[0] === key && each[1] === value),
  )
  const instead = asked.flatMap(([key, value]) => {
    const found = labels.find((each) => each[0] === key) ?? labels.find((each) => each[1] === value)
    return found ? [found] : []
  })
  return { template, asked: Object.fromEntries(asked), instead: Object.fromEntries(instead) }
}

/**
 * Returns whether each differing label is misspelled, has its value under another key, or is surplus for pods that are clearly intended.
 */
function isLikelyTypo(service: Service, { template, asked }: Near): boolean {
  const labels = template.pod.metadata.labels ?? {}
  const own = Object.entries(template.selector?.matchLabels ?? {})
  const isMeant = own.length > 0 && own.every(([key, value]) => service.spec?.selector?.[key] === value)
  return Object.entries(asked).every(([key, value]) => {
    const found = labels[key]
    return found === undefined ? isMeant || Object.values(labels).includes(value) : isMisspelled(value, found)
  })
}

/**
 * Returns whether an operator may add the missing labels, such as "role=primary", to running pods. A Service for standbys can then
 * correctly be empty. Without running pods, this cannot be ruled out.
 */
function isLabeledLater({ template, asked }: Near, pods: readonly Pod[]): boolean {
  const labels = template.pod.metadata.labels ?? {}
  const unknown = Object.keys(asked).filter((key) => labels[key] === undefined)
  if (unknown.length === 0) return false
  const selector = labelSelectorOf(template.selector)
  const own = pods.filter(({ metadata }) => metadata.namespace === template.workload.namespace && selector.matches(metadata.labels))
  return own.length === 0 || own.some(({ metadata }) => unknown.some((key) => metadata.labels?.[key] !== undefined))
}

/** Returns true for "webb" and "web", but not for deliberate differences such as "api" and "app", "v1" and "v2", or "db-0" and "db-1". */
export function isMisspelled(a: string, b: string): boolean {
  const withoutNumbers = (text: string) => text.replaceAll(/\d+/g, '')
  if (withoutNumbers(a) === withoutNumbers(b)) return false
  const length = Math.max(a.length, b.length)
  return a.toLowerCase() === b.toLowerCase() || editDistance(a, b, { swapCost: 2 }) <= (length < 4 ? 0 : length < 8 ? 1 : 2)
}
