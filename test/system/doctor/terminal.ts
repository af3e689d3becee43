/** Pastes the doctor's commands into a shell, and reports which objects they change. */
import { execFile } from 'node:child_process'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { isDeepStrictEqual, promisify } from 'node:util'
import type { KubeObject } from '../../../src/api/object.js'
import { builtinResources } from '../../../src/api/registry.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { examineCluster } from '../../../src/doctor/run/doctor.js'
import { aimedAt } from '../../../src/doctor/objects/kubectl.js'
import { subjectOf, subjectText } from '../../../src/doctor/objects/subject.js'
import type { Patient } from '../../../src/doctor/testdata/patient.js'
import { withScriptedLogs } from '../../../src/doctor/testdata/scripted-logs.js'

export interface Terminal {
  /** The shell's home and working directory, which is also first on its PATH. The caller deletes it. */
  readonly directory: string
  /** Returns the command with the flags that select the cluster. */
  aim(command: string): string
  diagnose(): Promise<Diagnosis>
  /** Runs the lists concurrently, each in its order. Returns the objects that were created, changed or deleted. */
  paste(...lists: readonly (readonly string[])[]): Promise<readonly string[]>
}

/** Returns a terminal for a served cluster. It has no default kubeconfig, so a command works only if it selects the cluster. */
export function openTerminal(patient: Patient): Terminal {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-advice-'))
  const kubeconfig = join(directory, 'kube config')
  writeFileSync(kubeconfig, patient.served?.kubeconfig ?? '')
  const shell = { cwd: directory, env: { PATH: directory + delimiter + process.env.PATH, HOME: directory } }
  return {
    directory,
    aim: (command) => aimedAt({ kubeconfig }, command),
    diagnose: () =>
      examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now(), target: { kubeconfig }, readsSecrets: true }),
    async paste(...lists) {
      const before = await desiredState(patient)
      await Promise.all(
        lists.map(async (commands) => {
          for (const command of commands) await promisify(execFile)('sh', ['-c', command], shell)
        }),
      )
      const after = await desiredState(patient)
      return [...new Set([...before.keys(), ...after.keys()])].filter((key) => !isDeepStrictEqual(before.get(key), after.get(key))).sort()
    },
  }
}

const derivedKinds: ReadonlySet<string> = new Set(['Event', 'Lease', 'Endpoints', 'ComponentStatus'])

/** Returns the objects that no controller maintains, without the fields that the control plane writes. */
async function desiredState({ client }: Patient): Promise<ReadonlyMap<string, unknown>> {
  const state = new Map<string, unknown>()
  for (const of of builtinResources()) {
    if (of.version !== 'v1' || !of.verbs.includes('list') || derivedKinds.has(of.kind)) continue
    for (const object of (await client.resource<KubeObject>(of).list()).items) {
      const { labels, annotations, finalizers, ownerReferences } = object.metadata
      if (!ownerReferences)
        state.set(subjectText(subjectOf(of.kind, object)), { ...object, metadata: { labels, annotations, finalizers }, status: undefined })
    }
  }
  return state
}
