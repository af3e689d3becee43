/** Parses the value of a flag that counts lines or seconds. */
import { InvalidArgumentError } from 'commander'

export function wholeNumber(text: string): number {
  if (!/^\d{1,6}$/.test(text)) throw new InvalidArgumentError('Specify a whole number from 0 to 999999.')
  return Number(text)
}
