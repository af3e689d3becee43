/**
 * A computation that yields wherever its caller may pause it to let other work run.
 *
 * Declare its generator function at the top level. V8 creates a hidden class for each generator closure, which keeps the closure's
 * variables alive until a full garbage collection.
 */
export type Steps<T> = Generator<void, T, void>

/** Runs all steps without a pause. */
export function allAtOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const next = steps.next()
    if (next.done) return next.value
  }
}

/** Ends a step with the value that it computed, as in `const sum = yield* step(add(a, b))`. */
export function* step<T>(value: T): Steps<T> {
  yield
  return value
}
