/** Shrinks a sequence to one from which no step, option, field or list item can be removed without losing its difference. */
import type { JsonValue } from '../../../../src/api/object.js'
import type { Step } from './step.js'

type Test<T> = (candidate: T) => Promise<boolean>

/** Removes items in halves, quarters and so on, so that a long list of irrelevant items costs few tests. */
async function fewer<T>(items: readonly T[], holds: Test<T[]>): Promise<T[]> {
  let kept = [...items]
  for (let size = kept.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < kept.length; ) {
      const candidate = kept.toSpliced(start, size)
      if (await holds(candidate)) kept = candidate
      else start += size
    }
  }
  return kept
}

async function smaller(value: JsonValue, holds: Test<JsonValue>): Promise<JsonValue> {
  if (typeof value !== 'object' || value === null) return value
  type Entries = [string, JsonValue][]
  const build = (entries: Entries): JsonValue => (Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries))
  const entries: Entries = await fewer(Object.entries(value), (candidate) => holds(build(candidate)))
  for (const [index, [key, part]] of entries.entries())
    entries[index] = [key, await smaller(part, (candidate) => holds(build(entries.with(index, [key, candidate]))))]
  return build(entries)
}

/** The last step is the one that shows the difference, and it stays. After `attemptsMax` tests, the smallest sequence so far is returned. */
export async function shrink(original: readonly Step[], stillDiffers: Test<readonly Step[]>, attemptsMax: number): Promise<Step[]> {
  let attempts = 0
  let removals = 0
  const holds: Test<readonly Step[]> = async (candidate) => {
    const isKept = attempts++ < attemptsMax && (await stillDiffers(candidate))
    if (isKept) removals++
    return isKept
  }
  let steps = [...original]
  // One removal can make another possible: a field of a create may be needed only by a later step.
  for (let before = -1; removals > before; ) {
    before = removals
    const last = steps.slice(-1)
    steps = [...(await fewer(steps.slice(0, -1), (candidate) => holds([...candidate, ...last]))), ...last]
    for (let index = steps.length - 1; index >= 0; index--) {
      for (const part of ['query', 'body'] as const) {
        const step = steps[index] as Step
        const value = step[part]
        if (value === undefined) continue
        const withPart = (candidate: JsonValue): Step[] => steps.with(index, { ...step, [part]: candidate })
        steps = withPart(await smaller(value, (candidate) => holds(withPart(candidate))))
      }
    }
  }
  return steps
}
