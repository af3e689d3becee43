/** Matches labels against requirements at a cost that depends on the number of labels, however many requirements there are. */
import { integerOf, type Requirement } from './read-label.js'

type Labels = Readonly<Record<string, string>>

/** All requirements on one label key, combined. */
interface KeyRule {
  readonly key: string
  isRequired: boolean
  /** The values that the label may have. If undefined, any value that is not denied. */
  allowed?: ReadonlySet<string>
  denied?: Set<string>
  above?: bigint
  below?: bigint
}

const noValues: ReadonlySet<string> = new Set()
/** With more optional keys than this, looking up each label is cheaper than looking up each key. */
const lookupsMax = 32

/** Returns a function that reports whether labels meet all the requirements. */
export function matcherOf(requirements: readonly Requirement[]): (labels: Labels) => boolean {
  const byKey = new Map<string, KeyRule>()
  for (const requirement of requirements) {
    const { key } = requirement
    let rule = byKey.get(key)
    if (!rule) byKey.set(key, (rule = { key, isRequired: false }))
    narrow(rule, requirement)
  }
  const rules = [...byKey.values()]
  const required = rules.filter(({ isRequired }) => isRequired)
  if (rules.length - required.length <= lookupsMax) return (labels) => meetsAll(labels, rules)
  return (labels) => meetsAll(labels, required) && Object.keys(labels).every((key) => permits(byKey.get(key), labels[key] as string))
}

function narrow(rule: KeyRule, { operator, values }: Requirement): void {
  if (operator !== 'notin' && operator !== '!') rule.isRequired = true
  if (operator === '!') rule.allowed = noValues
  else if (operator === 'in') rule.allowed = new Set(values.filter((value) => rule.allowed?.has(value) ?? true))
  else if (operator === 'notin') for (const value of values) (rule.denied ??= new Set()).add(value)
  else if (operator !== 'exists') {
    const bound = integerOf(values[0])
    if (bound === undefined) rule.allowed = noValues
    else if (operator === 'gt' && (rule.above === undefined || bound > rule.above)) rule.above = bound
    else if (operator === 'lt' && (rule.below === undefined || bound < rule.below)) rule.below = bound
  }
}

function meetsAll(labels: Labels, rules: readonly KeyRule[]): boolean {
  for (const rule of rules) {
    // Only own properties count: "constructor" is a valid label key.
    if (Object.hasOwn(labels, rule.key) ? !permits(rule, labels[rule.key] as string) : rule.isRequired) return false
  }
  return true
}

function permits(rule: KeyRule | undefined, value: string): boolean {
  if (!rule) return true
  const { allowed, denied, above, below } = rule
  if ((allowed && !allowed.has(value)) || denied?.has(value)) return false
  if (above === undefined && below === undefined) return true
  const number = integerOf(value)
  return number !== undefined && (above === undefined || number > above) && (below === undefined || number < below)
}
