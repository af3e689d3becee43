/** An operational error with a stable `code`, a cause and a next step. Use an assertion for bugs. */
export class QuorateError extends Error {
  override readonly name: string = 'QuorateError'
  readonly code: string
  /** The next step for the user, as a sentence. */
  readonly remedy: string | undefined

  constructor(code: string, message: string, options: { remedy?: string; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.code = code
    this.remedy = options.remedy
  }
}

/** Throws if an invariant is violated, which indicates a bug. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`)
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** Joins messages as Kubernetes does: one stands alone, and several form a list in brackets. */
export function aggregateText(messages: readonly string[]): string {
  return messages.length === 1 ? (messages[0] as string) : `[${messages.join(', ')}]`
}
