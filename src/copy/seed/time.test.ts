import { expect, it } from 'vitest'
import { copiedAtAnnotation } from '../../api/at-rest.js'
import { exportedAtMs, exportOf } from '../testdata/exports.js'
import { seedOf } from './seed.js'

function seeded(kind: string, startsAtMs?: number, changes = {}) {
  const objects = exportOf('eks').map((each) => (each.kind === kind ? { ...each, spec: { ...each.spec, ...changes } } : each))
  const seed = seedOf({ source: 'test', takenAtMs: exportedAtMs, objects, manifests: [], gaps: [] }, { startsAtMs })
  return seed.objects.find((each) => each.kind === kind)
}

it('only the seed of a rehearsal has no deadlines', () => {
  expect(seeded('Job').spec.activeDeadlineSeconds).toBeUndefined()
  expect(seeded('Job', exportedAtMs).spec.activeDeadlineSeconds).toBe(4000)
})

it('a running Job without a deadline keeps its start time', () => {
  const changes = { activeDeadlineSeconds: undefined, ttlSecondsAfterFinished: 5 }
  expect(seeded('Job', exportedAtMs + 60_000, changes).status.startTime).toBe('2026-06-01T11:00:00Z')
})

it.each([
  [false, '2026-06-01T12:00:00Z'],
  [true, undefined],
])('a CronJob with suspend: %s skips the runs before %s', (suspend, expected) => {
  expect(seeded('CronJob', exportedAtMs, { suspend }).metadata.annotations?.[copiedAtAnnotation]).toBe(expected)
})
