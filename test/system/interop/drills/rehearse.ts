/**
 * Pastes the solution, the cheats and the variants of each drill into a shell, against a cluster in this process. The pods must
 * agree with the grade before the check runs.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { DrillContext, Drill } from '../../../../src/drills/drill.js'
import { drills } from '../../../../src/drills/drills.js'
import { startFileServer, urlFileName } from '../../../../src/drills/file-server/server.js'
import { DrillRecord } from '../../../../src/drills/record.js'
import { clusterScopedState, type Rehearsal, startRehearsal } from '../../../../src/drills/testdata/rehearse.js'
import { must } from '../../../support/programs.js'
import { cheats } from './cheats.js'
import { variants } from './variants/variants.js'
import { breaksPods, hasRecovered, healthyButWrong, startsUnhealthy, unhealthyWorkloads } from './workloads.js'

export const usesHelm = ({ solution }: Drill) => solution.mend.some((command) => command.startsWith('helm '))

/** Long enough for a rollout, and for the periodic sync of the volume binder. */
const settleMs = 20_000
/** The in-process cluster signs no certificates. test/lab/faults/api-drills.test.ts covers that step. */
const needsSigner = 'the cluster has not issued the certificate'

/** Declares the tests of the drills that have cheats or variants and that `isWanted` selects. */
export function rehearseDrills(isWanted: (drill: Drill) => boolean, env: Readonly<Record<string, string>> = {}): void {
  let rehearsal: Rehearsal
  let home: string
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'quorate-drills-'))
    rehearsal = await startRehearsal({ serve: true })
    writeFileSync(join(home, 'kubeconfig'), rehearsal.kubeconfig ?? '', { mode: 0o600 })
    // Nodes have a taint until they are Ready.
    await rehearsal.clock.advance(10_000)
  })
  afterAll(async () => {
    await rehearsal?.stop()
    rmSync(home, { recursive: true, force: true })
  })

  /** Starts the drill, runs the script, and lets the cluster settle. The end of the test checks that nothing is left. */
  async function attempt(drill: Drill, script: string, before?: (context: DrillContext) => Promise<void>): Promise<DrillContext> {
    const original = await clusterScopedState(rehearsal.contextOf(drill))
    const record = new DrillRecord(home)
    record.writeFiles({ '.keep': '', ...drill.files })
    if (drill.servedFiles) {
      const server = startFileServer({ kind: 'drill-files', files: drill.servedFiles(), urlFile: join(record.filesDirectory, urlFileName) })
      onTestFinished(() => server.stop())
      await server.ready
    }
    const context = await rehearsal.begin(drill)
    onTestFinished(async () => {
      record.end()
      await rehearsal.end(drill, context)
      await rehearsal.clock.advance(1000)
      expect(await clusterScopedState(context)).toEqual(original)
    }, 60_000)
    await before?.(context)
    const options = { cwd: record.filesDirectory, env: { ...env, HOME: home, KUBECONFIG: join(home, 'kubeconfig'), NS: context.namespace } }
    const pasted = must('bash', ['-ec', script], options)
    const isOver = pasted.then(() => true)
    // Commands such as `kubectl delete` wait for controllers, which need the virtual clock to move.
    while (!(await Promise.race([isOver, sleep(100, false)]))) await rehearsal.clock.advance(200)
    await rehearsal.clock.advance(settleMs)
    return context
  }

  /** Returns the problems that remain after the kubelet and the controllers, which back off, have retried. */
  async function lasting(read: () => Promise<readonly string[]>): Promise<readonly string[]> {
    for (let round = 0; round < 10 && (await read()).length > 0; round++) await rehearsal.clock.advance(settleMs)
    return read()
  }

  async function expectAccepted(drill: Drill, context: DrillContext): Promise<void> {
    expect(await lasting(() => unhealthyWorkloads(context)), 'unhealthy before the check').toEqual([])
    const symptoms = async () => (await rehearsal.during(drill.faults(context))).filter((symptom) => symptom !== needsSigner)
    expect(await lasting(symptoms)).toEqual([])
  }

  async function expectRejected(drill: Drill, context: DrillContext, attemptName: string, symptom: string): Promise<void> {
    if (startsUnhealthy.has(drill.id) || breaksPods[drill.id]?.includes(attemptName))
      expect(await hasRecovered(context), 'recovered').toBe(healthyButWrong[drill.id]?.includes(attemptName) ?? false)
    expect(await rehearsal.during(drill.faults(context))).toContainEqual(expect.stringContaining(symptom))
  }

  describe.each(drills.filter((drill) => variants[drill.id] && isWanted(drill)))('variants of $id', { timeout: 120_000 }, (drill) => {
    it.each(variants[drill.id] ?? [])('grades $name', async ({ name, mutate, symptom }) => {
      const context = await attempt(drill, mutate(drill.solution.mend.join('\n')))
      await (symptom ? expectRejected(drill, context, name, symptom) : expectAccepted(drill, context))
    })
  })

  describe.each(drills.filter((drill) => cheats[drill.id] && isWanted(drill)))('drill $id', { timeout: 120_000 }, (drill) => {
    const solution = drill.solution.mend.join('\n')

    it('earns nothing untouched, and passes with its solution', async () => {
      const context = await attempt(drill, solution, async (untouched) => {
        await rehearsal.clock.advance(settleMs)
        expect((await unhealthyWorkloads(untouched)).length > 0).toBe(startsUnhealthy.has(drill.id))
        expect(await drill.faults(untouched)).not.toEqual([])
        expect((await drill.credit?.(untouched)) ?? 0).toBe(0)
      })
      await expectAccepted(drill, context)
    })

    it.each(cheats[drill.id] ?? [])('rejects $name', async ({ name, script, symptom, credit = 0 }) => {
      const context = await attempt(drill, typeof script === 'string' ? script : script(solution))
      await expectRejected(drill, context, name, symptom)
      expect((await drill.credit?.(context)) ?? 0).toBeCloseTo(credit)
    })
  })
}
