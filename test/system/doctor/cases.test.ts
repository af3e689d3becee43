/** Builds every case in an in-process cluster, and checks that the doctor reports its cause and nothing else, also from a bundle. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { collectBundle } from '../../../src/doctor/bundle/record.js'
import { diagnoseBundle } from '../../../src/doctor/bundle/replay.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { examineCluster } from '../../../src/doctor/run/doctor.js'
import { startPatient } from '../../../src/doctor/testdata/patient.js'
import { withScriptedLogs } from '../../../src/doctor/testdata/scripted-logs.js'
import { canary, withCanaries } from './canaries.js'
import { buildCases, type Case, expectCause, readCases, settleMs } from './cases.js'

interface Diagnoses {
  readonly live: Diagnosis
  readonly fromBundle: Diagnosis
  /** Absent for a healthy case, whose report quotes nothing. */
  readonly planted: Diagnosis | undefined
}

/** The doctor reads all namespaces for each case, so a larger cluster costs more than it saves. */
const batchSize = 6

/** Returns what the doctor finds for each case. All cases share one cluster and one passage of time. */
async function diagnoseTogether(cases: readonly Case[], nodes?: Case['nodes']): Promise<Map<Case, Diagnoses>> {
  const { client, clock, stop } = await startPatient({ nodes: nodes ?? 2, controllers: ['*', '-load-balancer-address-controller'] })
  try {
    await buildCases(client, cases, (ms) => clock.advance(ms))
    await clock.advance(settleMs)
    const diagnoses = new Map<Case, Diagnoses>()
    for (const each of cases) {
      const scope = nodes ? {} : { namespace: each.namespace }
      const { diagnosis, bundle } = await collectBundle(each.name, withScriptedLogs(client), { nowMs: clock.now(), ...scope })
      const planted =
        each.expect === 'healthy'
          ? undefined
          : await examineCluster(withCanaries(withScriptedLogs(client)), { nowMs: clock.now(), ...scope })
      diagnoses.set(each, { live: diagnosis, planted, fromBundle: await diagnoseBundle(JSON.parse(JSON.stringify(bundle)), each.name) })
    }
    return diagnoses
  } finally {
    await stop()
  }
}

describe('failures from public reports', () => {
  const cases = readCases(process.env.DOCTOR_CASES ?? '')
  const found = new Map<Case, Diagnoses>()
  const passed = new Set<Case>()

  beforeAll(async () => {
    const shared = cases.filter(({ nodes }) => !nodes)
    const batches = Array.from({ length: Math.ceil(shared.length / batchSize) }, (_, at) =>
      shared.slice(at * batchSize, (at + 1) * batchSize),
    )
    const groups = [...batches, ...cases.filter(({ nodes }) => nodes).map((each) => [each])]
    for (const group of groups) for (const [each, result] of await diagnoseTogether(group, group[0]?.nodes)) found.set(each, result)
  }, 900_000)

  afterAll(() => {
    const score = (some: readonly Case[]) => `${some.filter((each) => passed.has(each)).length} of ${some.length}`
    const faults = cases.filter((each) => each.expect !== 'healthy')
    const healthy = cases.filter((each) => each.expect === 'healthy')
    process.stdout.write(`Faults with the right cause and no other: ${score(faults)}. Healthy and silent: ${score(healthy)}.\n`)
  })

  for (const each of cases) {
    it(each.name, () => {
      expectCause(each, found.get(each)?.live.causes)
      passed.add(each)
    })

    it(`${each.name}, from a bundle`, () => {
      const { live, fromBundle } = found.get(each) ?? {}
      expect(fromBundle?.notChecked).toEqual(live?.notChecked)
      expectCause(each, fromBundle?.causes)
    })
  }

  for (const each of cases.filter((fault) => fault.expect !== 'healthy'))
    it(`${each.name}, with passwords in its specs`, () => {
      const { live, planted } = found.get(each) ?? {}

      expect(JSON.stringify(planted)).not.toMatch(new RegExp(canary, 'i'))
      expect(planted?.verdict).toBe(live?.verdict)
    })
})
