/** A task that starts once the server is serving. /readyz reports poststarthook/<name> as failing until `start` resolves. */
export interface PostStartHook {
  readonly name: string
  /**
   * Resolves after the first run. Background work continues until the signal aborts. A rejection fails the server's startup, unless the
   * store was unavailable, in which case the call is retried.
   */
  start(signal: AbortSignal): Promise<void>
  /** Called during shutdown, while the server is still serving. With `crash`, it must not release anything. */
  stop?(how?: { crash?: boolean }): Promise<void>
}
