/** Limits on the size of an error response. Without them, a request could get back many times its own size. */
import type { StatusCause } from './types/meta-v1.js'

const causesMax = 100
/** Validation of an object stops once it has found this many errors. */
export const errorsMax = 10_000
/** Characters in all listed causes together. The cause that crosses this limit is the last one listed. */
const causesLengthMax = 48 * 1024

/** More warnings than fit in the Warning headers of a response. Checks that compare pairs of items stop at this count. */
export const warningsMax = 256

/** Lengths in characters. `message` leaves room for a full list of causes. */
export const lengthMax = { message: 64 * 1024, detail: 8 * 1024, value: 4 * 1024, name: 1024 } as const

/** Returns `text` with its middle cut out if it is longer than `max`. The end stays because it usually gives the reason. */
export function abbreviate(text: string, max: number): string {
  if (text.length <= max) return text
  const head = text.slice(0, max / 2).replace(/[\ud800-\udbff]$/, '')
  const tail = text.slice(-max / 2).replace(/^[\udc00-\udfff]/, '')
  return `${head}...(${text.length - head.length - tail.length} characters omitted)...${tail}`
}

/** Returns the causes of the first errors, followed by one that counts the omitted errors. Only listed errors are described. */
export function limitedCauses<T>(errors: readonly T[], describe: (error: T) => StatusCause): StatusCause[] {
  const causes: StatusCause[] = []
  let length = 0
  for (const error of errors) {
    if (causes.length === causesMax || length > causesLengthMax) {
      const omitted = errors.length - causes.length
      const count = errors.length >= errorsMax ? `at least ${omitted}` : omitted
      causes.push({ reason: 'FieldValueTooMany', message: `${count} more ${omitted === 1 ? 'error' : 'errors'} omitted` })
      break
    }
    const cause = describe(error)
    causes.push(cause)
    length += (cause.message?.length ?? 0) + (cause.field?.length ?? 0)
  }
  return causes
}
