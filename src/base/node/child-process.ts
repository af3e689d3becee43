/**
 * The functions of node:child_process, made safe for Windows. There, Node.js searches the current directory before PATH, ignores PATHEXT
 * and cannot start batch files. `spawn` also withholds the descriptors of this process's caller, so use it for anything that may outlive
 * a command.
 */
import * as original from 'node:child_process'
import { win32 } from 'node:path'
import { QuorateError } from '../errors.js'
import { isRecord } from '../record.js'
import { findProgram, type ProgramHost, thisProgramHost, windowsVariable } from './find-program.js'
import { withoutInheritedDescriptors } from './inherited-descriptors.js'

export const spawn: typeof original.spawn = withProgramLookup(withoutInheritedDescriptors(original.spawn))
export const spawnSync: typeof original.spawnSync = withProgramLookup(original.spawnSync)
export const execFile: typeof original.execFile = withProgramLookup(original.execFile)
export const execFileSync: typeof original.execFileSync = withProgramLookup(original.execFileSync)

type Options = Pick<original.SpawnOptions, 'env' | 'windowsVerbatimArguments'> & { readonly cwd?: string }
type Call = [file: string, args: readonly string[], options: Options]

/** Returns `start` with Go's program lookup on Windows. `start` takes a program, and then optional arguments, options and a callback. */
export function withProgramLookup<Start extends (...call: never[]) => unknown>(start: Start, host: ProgramHost = thisProgramHost): Start {
  if (host.os !== 'win32') return start
  return new Proxy(start, {
    apply(target, self, [program, ...rest]: [string, ...unknown[]]): unknown {
      const call = windowsCall([program, rest.find(Array.isArray) ?? [], rest.find(isRecord) ?? {}], host)
      return Reflect.apply(target, self, [...call, ...rest.filter((each) => typeof each === 'function')])
    },
  })
}

function windowsCall([program, args, options]: Call, host: ProgramHost): Call {
  const variable = (name: string): string | undefined => windowsVariable(options.env ?? {}, name) ?? windowsVariable(host.env, name)
  const file = findProgram(program, { ...host, env: { PATH: variable('PATH'), PATHEXT: variable('PATHEXT') } }, options.cwd)
  // No directory can be named <PATH>, so Node.js reports ENOENT in its usual way, without a search of its own.
  if (file === undefined) return [win32.basename(program) === program ? `<PATH>\\${program}` : program, args, options]
  if (!/\.(bat|cmd)$/i.test(file)) return [file, args, options]
  if (args.some((word) => /[\r\n]/.test(word)))
    throw new QuorateError('BadUsage', `cannot run ${file}: a batch file cannot receive an argument that contains a line break`, {
      remedy: 'Remove the line break, or specify an .exe file.',
    })
  const interpreter = win32.join(windowsVariable(host.env, 'SystemRoot') ?? 'C:\\Windows', 'System32', 'cmd.exe')
  const line = [file, ...args].map(batchWord).join(' ')
  // The switches turn off AutoRun commands and !variables!, and turn on the substring syntax that `batchWord` uses.
  return [interpreter, ['/d', '/v:off', '/e:on', '/s', '/c', `"${line}"`], { ...options, windowsVerbatimArguments: true }]
}

/** Returns a word that cmd.exe takes literally, also when the batch file passes it on with %*. */
function batchWord(word: string): string {
  if (/^[\w@+:./\\-]+$/.test(word)) return word
  // A doubled quote keeps cmd.exe inside the quoted text. Programs halve the backslashes before a quote.
  const escaped = word.replace(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')
  // Quotes do not protect a percent sign. An empty substring of %cd% after it keeps it from starting a variable.
  return `"${escaped.replaceAll('%', '%%cd:~,%')}"`
}
