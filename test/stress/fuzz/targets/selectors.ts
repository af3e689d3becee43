/** Label and field selectors: the canonical text of a selector parses to the same selector. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { parseFieldSelector } from '../../../../src/api/selectors/field.js'
import { type Labels, parseLabelSelector, type Requirement } from '../../../../src/api/selectors/label.js'
import { StatusError } from '../../../../src/api/status.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const labelSets: Labels[] = [{}, { a: 'x' }, { a: '5', b: '' }, { a: 'y', b: 'x', 'example.org/c': '7' }]

/** The meaning of a requirement, without the indexes of the real matcher. */
function holds({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined
  if (value === undefined) return operator === '!' || operator === 'notin'
  if (operator === 'in' || operator === 'notin') return values.includes(value) === (operator === 'in')
  if (operator === 'exists' || operator === '!') return operator === 'exists'
  return /^\d+$/.test(value) && (operator === 'gt' ? Number(value) > Number(values[0]) : Number(value) < Number(values[0]))
}

function checkLabelSelector(text: string): void {
  const selector = attempt(StatusError, () => parseLabelSelector(text))
  if (selector === rejected) return
  assert.equal(parseLabelSelector(selector.text).text, selector.text)
  for (const labels of labelSets)
    assert.equal(
      selector.matches(labels),
      selector.requirements.every((each) => holds(each, labels)),
    )
}

function checkFieldSelector(text: string): void {
  const requirements = attempt(StatusError, () => parseFieldSelector(text))
  // Only values have escapes, so a field with a backslash cannot be written again.
  if (requirements === rejected || requirements.some(({ field }) => /[\\!]/.test(field))) return
  const terms = requirements.map(({ field, equal, value }) => `${field}${equal ? '=' : '!='}${value.replace(/[\\,=]/g, '\\$&')}`)
  assert.deepEqual(parseFieldSelector(terms.join(',')), requirements)
}

const key = oneOf('a b example.org/c constructor in')
const value = oneOf('x y 5 ')
const requirement = fc.oneof(
  sequence(oneOf(' !'), key),
  sequence(key, oneOf('= == !='), fc.oneof(value, oneOf('x x\\,y'))),
  sequence(key, ' ', oneOf('in notin'), ' (', joined(value, ', ', 3), ')'),
  sequence(key, oneOf('< >'), fc.nat(9)),
)

export const target: Target = {
  run(bytes) {
    checkLabelSelector(bytes.toString())
    checkFieldSelector(bytes.toString())
  },
  valid: joined(requirement, ',', 3),
}
