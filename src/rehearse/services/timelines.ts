/** Calculations on the numbers of ready replicas over time. The first entry of a timeline is the number before the scenario. */
import type { Outcome, ReadyCount } from '../../availability/rehearsal.js'

export function sumOfTimelines(timelines: readonly (readonly ReadyCount[])[]): ReadyCount[] {
  const changes = new Map<number, number>()
  let ready = 0
  for (const [first, ...later] of timelines) {
    let previous = first?.ready ?? 0
    ready += previous
    for (const entry of later) {
      changes.set(entry.seconds, (changes.get(entry.seconds) ?? 0) + entry.ready - previous)
      previous = entry.ready
    }
  }
  const sum: ReadyCount[] = [{ seconds: 0, ready }]
  for (const [seconds, change] of [...changes].toSorted(([a], [b]) => a - b)) {
    ready += change
    sum.push({ seconds, ready })
  }
  return sum
}

export function fewestReady(timeline: readonly ReadyCount[]): number {
  return timeline.reduce((fewest, { ready }) => Math.min(fewest, ready), timeline[0]?.ready ?? 0)
}

export function lastReady(timeline: readonly ReadyCount[]): number {
  return timeline.at(-1)?.ready ?? 0
}

export function outcomeOf(timeline: readonly ReadyCount[], needed: number): Outcome {
  const fewest = fewestReady(timeline)
  if (lastReady(timeline) < needed) return 'down'
  if (fewest < needed) return 'interrupted'
  return fewest < (timeline[0]?.ready ?? 0) ? 'degraded' : 'unaffected'
}

/** Returns the length of an interruption in whole seconds. Even the shortest counts as one. */
export function secondsBelow(timeline: readonly ReadyCount[], needed: number): number {
  const gaps = timeline.map(({ seconds, ready }, at) => (ready < needed ? (timeline[at + 1]?.seconds ?? seconds) - seconds : 0))
  return Math.max(1, Math.round(gaps.reduce((sum, gap) => sum + gap, 0)))
}

/** Returns the largest number of replicas that stop within `waveSeconds` of each other. */
export function largestWave(timeline: readonly ReadyCount[], waveSeconds: number): number {
  let largest = 0
  let beforeWave = 0
  for (const { seconds, ready } of timeline) {
    while ((timeline[beforeWave + 1]?.seconds ?? seconds) < seconds - waveSeconds) beforeWave++
    largest = Math.max(largest, (timeline[beforeWave]?.ready ?? ready) - ready)
  }
  return largest
}
