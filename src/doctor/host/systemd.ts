/** Reads the state, the command line and the journal of a systemd service. */
import { failedRead, type HostView, unreadable } from './view.js'
import { asKlogText } from '../logs/json-log.js'

/** A service as systemd has loaded it, which differs from its files until `systemctl daemon-reload`. */
export interface Unit {
  readonly name: string
  /** "loaded", "not-found", "masked", "bad-setting" or "error". */
  readonly loadState: string
  /** The active state and the substate, such as "active/running", "inactive/dead" or "activating/auto-restart". */
  readonly state: string
  readonly isRunning: boolean
  /** True if the service was stopped or never started, as opposed to failing. */
  readonly isStopped: boolean
  /** "enabled", "disabled", "masked" and so on. */
  readonly fileState: string
  readonly needsReload: boolean
  /** The unit file, followed by its drop-ins. */
  readonly files: readonly string[]
  readonly environmentFiles: readonly { readonly path: string; readonly isOptional: boolean }[]
  /** The variables of the Environment= settings. */
  readonly environment: ReadonlyMap<string, string>
  /** The words of ExecStart=, with variables not yet expanded. */
  readonly execStart: readonly string[]
  /** The ID of the main process, or 0. */
  readonly pid: number
  /** The number of automatic restarts since the last manual start. */
  readonly restarts: number
  /** Identifies the current or latest run in the journal. */
  readonly invocation: string
}

const properties =
  'LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,FragmentPath,DropInPaths,EnvironmentFiles,Environment,ExecStart,MainPID,ExecMainStatus,NRestarts,InvocationID'
const journalLines = 200

/** Returns undefined if the host does not run systemd. A unit that does not exist has the load state "not-found". */
export async function unitOn(view: HostView, name: string): Promise<Unit | undefined> {
  if (!view.canRun) return undefined
  const { code, stdout, stderr } = await view.run(['systemctl', 'show', `${name}.service`, `--property=${properties}`])
  if (code === 127 || /not been booted with systemd/.test(stderr)) return undefined
  if (code !== 0) throw (/timed out/i.test(stderr) ? failedRead : unreadable)(`cannot query systemd: ${stderr.trim()}`)
  const all = (key: string) => stdout.split('\n').flatMap((line) => (line.startsWith(`${key}=`) ? [line.slice(key.length + 1)] : []))
  const one = (key: string) => all(key)[0] ?? ''
  return {
    name,
    loadState: one('LoadState'),
    state: `${one('ActiveState')}/${one('SubState')}`,
    isRunning: one('SubState') === 'running',
    isStopped: one('ActiveState') === 'inactive',
    fileState: one('UnitFileState'),
    needsReload: one('NeedDaemonReload') === 'yes',
    files: [one('FragmentPath'), ...wordsOf(one('DropInPaths'))].filter(Boolean),
    environmentFiles: all('EnvironmentFiles').flatMap((line) => {
      const [, path, ignoresErrors] = /^(.+) \(ignore_errors=(\w+)\)$/.exec(line) ?? []
      return path ? [{ path, isOptional: ignoresErrors === 'yes' }] : []
    }),
    environment: new Map(wordsOf(one('Environment')).map(assignmentOf)),
    execStart: wordsOf(/argv\[\]=(.*?) ; ignore_errors=/.exec(one('ExecStart'))?.[1] ?? ''),
    pid: Number(one('MainPID')),
    restarts: Number(one('NRestarts')),
    invocation: one('InvocationID'),
  }
}

/** Returns the command line that the next start of the service uses. Variables in EnvironmentFile= override those of Environment=. */
export async function commandLineOf(view: HostView, unit: Unit): Promise<readonly string[]> {
  const texts = await Promise.all(unit.environmentFiles.map(({ path }) => view.file(path)))
  const variables = new Map([...unit.environment, ...texts.flatMap((text) => assignmentsIn(text ?? ''))])
  return unit.execStart.flatMap((word) =>
    /^\$\w+$/.test(word)
      ? wordsOf(variables.get(word.slice(1)) ?? '')
      : [word.replace(/\$\{(\w+)\}/g, (_, name: string) => variables.get(name) ?? '')],
  )
}

/** Returns the last lines that the current or latest run of a service has written. Errors of earlier runs may already be fixed. */
export async function journalOf(view: HostView, { name, invocation }: Unit, withinSeconds?: number): Promise<readonly string[]> {
  if (invocation === '') return []
  const match = [...(withinSeconds ? [`--since=-${withinSeconds}s`] : []), `_SYSTEMD_INVOCATION_ID=${invocation}`]
  const { code, stdout, stderr } = await view.run(['journalctl', '--no-pager', '--output=cat', `--lines=${journalLines}`, ...match])
  if (stdout === '' && (code !== 0 || /not seeing messages|insufficient permissions/.test(stderr)))
    throw unreadable(`no permission to read the journal of ${name}`)
  return stdout
    .split('\n')
    .filter((line) => line.trim() !== '' && line !== '-- No entries --')
    .map(asKlogText)
}

/** Returns the journal of a service that does not work. If systemd has just restarted it, the run that failed is the one that counts. */
export async function failureJournalOf(view: HostView, unit: Unit): Promise<readonly string[]> {
  if (unit.pid === 0 || !(unit.restarts > 0)) return journalOf(view, unit)
  const failure = [`UNIT=${unit.name}.service`, 'UNIT_RESULT=exit-code']
  const { stdout } = await view.run(['journalctl', '--no-pager', '--output=export', '--lines=1', ...failure])
  return journalOf(view, { ...unit, invocation: /^INVOCATION_ID=(\w+)$/m.exec(stdout)?.[1] ?? unit.invocation })
}

/** Splits text at spaces that are not quoted, and removes the quotes. */
function wordsOf(text: string): string[] {
  return (text.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"|'([^']*)'/g, (_, double?: string, single?: string) => single ?? unescaped(double ?? '')),
  )
}

const unescaped = (text: string): string => text.replace(/\\(["\\$`])/g, '$1')

function assignmentOf(text: string): [name: string, value: string] {
  const [name = '', ...value] = text.split('=')
  return [name.trim(), value.join('=').trim()]
}

/** Reads an EnvironmentFile. Only a quote at the start of a value is syntax, and a backslash continues a line. */
function assignmentsIn(text: string): [name: string, value: string][] {
  const assignments = text.replaceAll('\\\n', '').matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:\\.|[^"\\])*)"|'([^']*)')?(.*)$/gm)
  return Array.from(assignments, ([, name = '', double = '', single = '', rest = '']) => [
    name,
    unescaped(double) + single + rest.trimEnd(),
  ])
}
