/** Produces the wrong values that people type. A result can equal its input, so callers compare them. */
import type { Random } from '../../base/random.js'

export function pick<T>(random: Random, items: readonly T[]): T | undefined {
  return items[Math.floor(random.next() * items.length)]
}

/** Drops, doubles, swaps or replaces one letter or digit. */
export function typo(random: Random, text: string): string {
  const at = pick(random, [...text.matchAll(/[a-z\d]/gi)])?.index
  if (at === undefined) return text
  const [before, own, after] = [text.slice(0, at), text.charAt(at), text.slice(at + 1)]
  const letter = pick(random, 'aeinorst'.split('')) ?? ''
  const other = /\d/.test(own) ? `${(Number(own) + 1) % 10}` : own === own.toUpperCase() ? letter.toUpperCase() : letter
  return before + (pick(random, [after, own + own + after, after.charAt(0) + own + after.slice(1), other + after]) ?? '')
}

export function wrongNumber(random: Random, value: number): number {
  return pick(random, [value + 1, Math.abs(value - 1), value * 10, Math.floor(value / 10)]) ?? value
}

const quantity = /^(\d+)(m|[kMGT]|[KMGT]i|[sh])?$/

/** Returns whether the text is a whole number, with or without the unit of a quantity or a duration. */
export function isAmount(text: string): boolean {
  return quantity.test(text)
}

/** Changes the number or the unit of a text for which `isAmount` holds. */
export function wrongAmount(random: Random, text: string): string {
  const [, digits = '', unit = ''] = quantity.exec(text) ?? []
  if (unit === '' || random.next() < 0.5) return `${wrongNumber(random, Number(digits))}${unit}`
  return `${digits}${pick(random, unit.endsWith('i') ? ['', 'm', 'Ki', 'Gi'] : ['', 'm'])}`
}
