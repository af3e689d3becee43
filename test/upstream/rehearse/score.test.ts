import { describe, expect, it } from 'vitest'
import type { WorkloadResult } from '../../../src/availability/rehearsal.js'
import type { Observed } from './history.js'
import { passes, summary, type Trial } from './score.js'

type Prediction = Omit<WorkloadResult, 'kind' | 'namespace' | 'name'>

function trial(outcome: Observed['outcome'], predicted?: Prediction): Trial {
  return {
    seed: 1,
    prediction: {
      type: 'drain',
      blockers: [],
      workloads: predicted ? [{ kind: 'Pod', namespace: 'shop', name: 'web', ...predicted }] : [],
    },
    observation: { blockers: [], workloads: { 'Pod/shop/web': { outcome, timeline: [], interruptedSeconds: 60 } } },
  }
}

const correct = (length: number): Trial[] => Array.from({ length }, () => trial('degraded', { outcome: 'degraded' }))

describe('the score of rehearsals', () => {
  it('requires 98% agreement', () => {
    const wrong = trial('degraded', { outcome: 'unaffected' })
    expect([passes([...correct(49), wrong]), passes([...correct(48), wrong]), passes([])]).toEqual([true, false, false])
  })

  it('accepts a possible outcome, but not as strict agreement', () => {
    const trials = [trial('interrupted', { outcome: 'down', possibleOutcomes: ['interrupted', 'down'] })]
    expect(passes(trials)).toBe(true)
    expect(summary(trials)).toContain('Strict agreement: 0 of 1 (0.0%)\nWith possibleOutcomes: 1 of 1')
    expect(summary(trials)).toMatch(/^down +0 +0 +1 +0$/m)
  })

  it('never accepts an unknown or missing outcome', () => {
    expect(passes([trial('degraded', { outcome: 'unknown', possibleOutcomes: ['degraded', 'unknown'] })])).toBe(false)
    expect(passes([trial('unaffected')])).toBe(false)
  })

  it('fails for one outage that was only listed as possible', () => {
    expect(passes([...correct(99), trial('down', { outcome: 'interrupted', possibleOutcomes: ['interrupted', 'down'] })])).toBe(false)
  })

  it('reports the error of a duration, and a blocked drain that was not predicted', () => {
    const { observation, ...rest } = trial('interrupted', { outcome: 'interrupted', interruptedSeconds: 55 })
    const text = summary([{ ...rest, observation: { ...observation, blockers: [{ node: 'worker-1', pod: 'shop/web' }] } }])
    expect(text).toContain('median absolute 5.0 s, from -5.0 to -5.0 s')
    expect(text).toContain('seed 1, blocked nodes: predicted none, observed worker-1')
  })
})
