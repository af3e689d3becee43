/** A host that exists only as the files and program outputs that a test lists. */
import type { Check } from '../findings/check.js'
import { type Diagnosis, diagnose } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import type { Host, Hosts } from '../host/host.js'
import type { VisibleHost } from '../host/per-host.js'
import { redact } from '../credentials/redact.js'
import { type HostView, type ProgramResult, unreadable } from '../host/view.js'
import { expectCommandRules } from './command-rules.js'

export interface FakeMachine {
  /** The text of each file by path. null marks a file that the user has no permission to read. */
  readonly files?: Readonly<Record<string, string | null | undefined>>
  /** The output of each command line that contains the key. The first match counts. Any other program is not installed. */
  readonly programs?: Readonly<Record<string, string | Partial<ProgramResult>>>
}

export function fakeView({ files = {}, programs = {} }: FakeMachine): HostView {
  return {
    canRun: true,
    async file(path) {
      const text = files[path]
      if (text === null) throw unreadable(`no permission to read ${path}`)
      return text === undefined ? undefined : redact(text)
    },
    async list(directory) {
      const prefix = directory.replace(/\/?$/, '/')
      const below = Object.keys(files).filter((path) => path.startsWith(prefix) && files[path] !== undefined)
      const names = new Set(below.map((path) => path.slice(prefix.length).split('/')[0] ?? ''))
      return [...names].map((name) => ({ name, isDirectory: !below.includes(prefix + name), mode: 0o755, modifiedMs: 0 }))
    },
    async run(argv) {
      const [, result = { code: 127 }] = Object.entries(programs).find(([key]) => argv.join(' ').includes(key)) ?? []
      return { code: 0, stdout: '', stderr: '', ...(typeof result === 'string' ? { stdout: result } : result) }
    },
    shown: (path) => path,
    command: (script) => script,
  }
}

export function fakeHost(node: string, machine: FakeMachine, more: Partial<Host> = {}): VisibleHost {
  return { node, isOn: true, components: [], ...more, view: fakeView(machine) }
}

export async function diagnoseHosts(checks: readonly Check<Hosts>[], hosts: readonly Host[], more: Partial<Hosts> = {}): Promise<Diagnosis> {
  const examination = await examine(checks, { nowMs: 0, hosts, shared: [], ...more })
  expectCommandRules(examination.found)
  return diagnose([examination])
}
