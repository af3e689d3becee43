/** A lab as the fault tests use it: through pasted commands, the doctor and injected faults. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { sh } from '../../../src/base/shell-word.js'
import { examineTarget } from '../../../src/cli/doctor/examine.js'
import { localContext } from '../../../src/cli/local/context.js'
import type { Cause, Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { createNamespace, removeNamespace } from '../../../src/drills/namespace.js'
import { openDrillSession } from '../../../src/drills/open-session.js'
import { command, type TestCluster } from '../../support/cluster.js'
import { must } from '../../support/programs.js'
import { eventually } from './eventually.js'

export interface TestLab extends TestCluster {
  /** Runs a command line as a user would paste it, with `quorate` on the PATH. */
  paste(commandLine: string, timeoutMs?: number): Promise<string>
  /** Runs `quorate doctor`. */
  diagnosis(...flags: string[]): Promise<Diagnosis>
  /** Runs the doctor in this process, which costs less than the command. */
  examine(): Promise<Diagnosis>
  /** Injects a fault. The end of the test undoes it. */
  inject(fault: Fault & { readonly id?: string }): Promise<DrillContext>
}

export const failuresOf = ({ causes }: Diagnosis): Cause[] => causes.filter(({ isRisk }) => !isRisk)

export function testLab(cluster: TestCluster): TestLab {
  const bin = join(cluster.home, 'bin')
  mkdirSync(bin, { recursive: true })
  writeFileSync(join(bin, 'quorate'), `#!/bin/sh\n${sh`exec ${process.execPath} ${command}`} "$@"\n`, { mode: 0o755 })
  const env = { QUORATE_HOME: cluster.home, KUBECONFIG: cluster.kubeconfig, PATH: `${bin}${delimiter}${process.env.PATH}` }
  const context = {
    ...localContext(),
    home: cluster.home,
    kubeconfigVariable: cluster.kubeconfig,
    launcher: { node: process.execPath, entry: command },
  }
  return {
    ...cluster,
    paste: (commandLine, timeoutMs = 180_000) => must('bash', ['-c', commandLine], { env, cwd: cluster.home, timeoutMs }),
    async diagnosis(...flags) {
      const { stdout, stderr } = await cluster.tryQuorate('doctor', '-o', 'json', ...flags)
      if (stdout === '') throw new Error(stderr)
      return JSON.parse(stdout)
    },
    examine: async () => (await examineTarget(context, {})).diagnosis,
    async inject(fault) {
      const { client, clock, cluster: local } = openDrillSession(context, cluster.name)
      const notes = new Map<string, string>()
      const drillContext = { client, clock, cluster: local, notes, namespace: `drill-${fault.id ?? 'test'}` }
      onTestFinished(async () => {
        await fault.undo?.(drillContext)
        if (!fault.isClusterWide) await eventually(() => removeNamespace(drillContext))
        await client.close()
      }, 400_000)
      if (!fault.isClusterWide) await createNamespace(drillContext)
      await fault.inject(drillContext)
      return drillContext
    },
  }
}
