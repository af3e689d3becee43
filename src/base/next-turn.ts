/** Yields to the event loop. Long-running work calls it periodically, so that it does not block other tasks. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
