/** Injects faults into a lab, one at a time. For each, the doctor must name the cause and nothing else, and the repair must work. */
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { poll } from '../../../src/base/poll.js'
import type { Cause, Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { clusterIn, upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { eventually } from './eventually.js'
import { failuresOf, type TestLab, testLab } from './lab.js'

export interface DiagnosisCase {
  readonly name: string
  readonly fault: Fault & { readonly id?: string }
  /** Must match the sentence of the only cause. */
  readonly cause: RegExp
  /** The ID of the host check that must report the cause. The release check selects these cases by their titles. */
  readonly sampleOf?: string
}

export interface FaultCase extends DiagnosisCase {
  /** The repair of a fault that has no mechanical fix. By default, the test pastes the doctor's commands. */
  repair?(lab: TestLab, drillContext: DrillContext): Promise<unknown>
}

export const soon = { timeout: 120_000, interval: 2_000 }
/** With QUORATE_DISTRIBUTION=upstream, the labs run the Kubernetes release of QUORATE_KUBERNETES_DIR. */
export const isUpstream: boolean = process.env.QUORATE_DISTRIBUTION === 'upstream'
const labName = 'faults'
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')

/**
 * Declares tests that share one lab. It starts with the first test that runs, and is replaced after a test fails. While you work on a
 * fault, set QUORATE_TEST_LAB to the home of a running lab named "faults", and select one file.
 */
export function describeLab(title: string, flags: readonly string[], declare: (lab: () => TestLab) => void): void {
  vi.setConfig({ testTimeout: 400_000, hookTimeout: 400_000 })
  describe.skipIf(why !== undefined)(`${title} (skipped: ${why ?? 'no'})`, () => {
    const existing = process.env.QUORATE_TEST_LAB
    const start = async () =>
      testLab(existing ? clusterIn(existing, labName) : await upCluster(labName, '--runtime=hosts', '--offline', ...flags))
    // A failed start stays here, so that the remaining tests fail without repeating it.
    let starting: Promise<TestLab> | undefined
    let lab: TestLab

    async function remove(): Promise<void> {
      const started = await starting?.catch(() => undefined)
      starting = undefined
      if (!existing) await started?.remove()
    }

    beforeEach(async ({ onTestFailed }) => {
      starting ??= start()
      lab = await starting
      onTestFailed(remove)
    })
    afterAll(remove)

    if (!flags.includes('--no-init')) it('raises no false alarm', () => eventually(async () => expectHealthy(await lab.diagnosis())))
    declare(() => lab)
  })
}

const titleOf = ({ name, sampleOf }: DiagnosisCase): string => (sampleOf ? `${name}, the sample of ${sampleOf}` : name)

/** Declares a test of the diagnosis alone for each case. */
export function testDiagnoses(lab: () => TestLab, cases: readonly DiagnosisCase[]): void {
  for (const each of cases)
    it(titleOf(each), async () => {
      await lab().inject(each.fault)
      await untilDiagnosed(lab(), each)
    })
}

/** Declares a test of the diagnosis and the repair for each case. */
export function testFaults(lab: () => TestLab, cases: readonly FaultCase[]): void {
  for (const each of cases)
    it(titleOf(each), async () => {
      const { fault, repair } = each
      const drillContext = await lab().inject(fault)

      const { commands } = await untilDiagnosed(lab(), each)
      // The doctor can find a broken file before its component has failed.
      await eventually(async () => expect(await symptomsOf(fault, drillContext)).not.toEqual([]))

      if (repair) await repair(lab(), drillContext)
      else {
        expect(commands).not.toEqual([])
        for (const commandLine of commands) await lab().paste(commandLine)
      }

      await untilRepaired(lab(), fault, drillContext)
      await untilHealthy(lab())
    })
}

/** Returns the only cause that the command reports. Most faults show immediately, so only the later attempts start in this process. */
function untilDiagnosed(lab: TestLab, expected: DiagnosisCase): Promise<Cause> {
  let attempts = 0
  return eventually(async () => {
    if (attempts++ > 0) expectOnlyCause(await lab.examine(), expected)
    return expectOnlyCause(await lab.diagnosis(), expected)
  })
}

function expectOnlyCause(diagnosis: Diagnosis, { cause, sampleOf }: DiagnosisCase): Cause {
  const failures = failuresOf(diagnosis)
  const expected = { cause: expect.stringMatching(cause), ...(sampleOf ? { check: sampleOf } : {}) }
  expect(failures, JSON.stringify(failures)).toMatchObject([expected])
  return failures[0]!
}

/** Evaluates a fault as `quorate drill check` does. */
export async function symptomsOf(fault: Fault, drillContext: DrillContext): Promise<readonly string[]> {
  const response = await drillContext.client.raw({ method: 'GET', path: '/readyz', timeoutMs: 3_000 }).catch(() => undefined)
  return response?.status === 200 ? fault.faults(drillContext) : ['the API server is not responding']
}

function untilRepaired(lab: TestLab, fault: Fault, drillContext: DrillContext): Promise<void> {
  const followRetryAdvice = retryAdviceFollower(lab)
  // Symptoms cost less than a diagnosis, so they are read more often.
  const betweenDiagnoses = { clock: drillContext.clock, timeoutMs: 5_000, intervalMs: 1_000 }
  const read = () => symptomsOf(fault, drillContext)
  return eventually(async () => {
    const symptoms = await poll(betweenDiagnoses, read, ({ length }) => length === 0)
    if (symptoms.length > 0) await followRetryAdvice(await lab.examine())
    expect(symptoms).toEqual([])
  })
}

export function untilHealthy(lab: TestLab): Promise<void> {
  const followRetryAdvice = retryAdviceFollower(lab)
  return eventually(async () => {
    const diagnosis = await lab.examine()
    await followRetryAdvice(diagnosis)
    expectHealthy(diagnosis)
  })
}

function expectHealthy(diagnosis: Diagnosis): void {
  expect(failuresOf(diagnosis), JSON.stringify(diagnosis.causes)).toEqual([])
  expect(diagnosis.verdict, JSON.stringify(diagnosis.notChecked)).toBe('healthy')
}

/**
 * A component that crashed repeatedly can be in a back-off of minutes. The doctor must then say how to retry now. The returned function
 * pastes that advice once, when two diagnoses in a row give it, because a rollout may be about to replace the pods in the first one.
 */
function retryAdviceFollower(lab: TestLab): (diagnosis: Diagnosis) => Promise<void> {
  let previous = ''
  let pasted: Promise<string> | undefined
  return async ({ causes }) => {
    const advice = [...new Set(causes.flatMap(({ retry }) => retry))].join('\n')
    if (advice !== '' && advice === previous) pasted ??= lab.paste(`set -e\n${advice}`)
    previous = advice
    await pasted
  }
}
