/** Quantities: the canonical form has the same value and is its own canonical form. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { canonicalQuantity, isQuantity, quantityMilliValue, quantityValue } from '../../../../src/api/quantity.js'
import { formatAmount, parseAmount } from '../../../../src/api/resource-usage/amount.js'
import { oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const suffix = fc.oneof(oneOf(' n u m k M G T P E Ki Mi Gi Ti Pi Ei'), sequence(oneOf('e E'), fc.integer({ min: -30, max: 30 })))

export const target: Target = {
  run(bytes) {
    const text = bytes.toString().trim()
    const canonical = attempt(Error, () => canonicalQuantity(text))
    assert.equal(isQuantity(text), canonical !== rejected)
    const amount = parseAmount(text)
    if (canonical === rejected || !amount) return
    assert.equal(parseAmount(canonical)?.nanos, amount.nanos)
    assert.equal(parseAmount(formatAmount(amount))?.nanos, amount.nanos)
    // As in Kubernetes, a quantity that loses its binary suffix is decimal when it is read again: 687.5Ki, 704000, 704k.
    const settled = text.endsWith('i') && !canonical.endsWith('i') ? canonicalQuantity(canonical) : canonical
    assert.equal(canonicalQuantity(settled), settled)
    assert.ok(Math.abs(quantityMilliValue(text)) >= Math.abs(quantityValue(text)))
  },
  valid: sequence(oneOf('  + -'), fc.bigInt(0n, 10n ** 21n), fc.oneof(fc.constant(''), sequence('.', fc.nat())), suffix),
}
