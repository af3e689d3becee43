import type { Snapshot } from './snapshot.js'

/** Returns a function that calls `read` once for each run and key, and gives every check the same result. */
export function perRun<T, Key extends string[], Run extends object = Snapshot>(
  read: (run: Run, ...key: Key) => T,
): (run: Run, ...key: Key) => T {
  const runs = new WeakMap<Run, Map<string, T>>()
  return (run, ...key) => {
    const results = runs.get(run) ?? new Map<string, T>()
    const result = results.get(key.join('/')) ?? read(run, ...key)
    runs.set(run, results.set(key.join('/'), result))
    return result
  }
}
