/** Runs a suggested command in a real shell, as a user who pastes it. Every program is a stub that records its arguments. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

export const hasShell = (shell: string): boolean => existsSync(`/bin/${shell}`)

const programs = ['kubectl', 'quorate', 'crictl', 'journalctl', 'systemctl', 'grep', 'xargs', 'injected']
/** Descriptor 3 receives the calls, so that pipes and command substitutions cannot hide one. */
const stubs = programs.map((name) => `${name}() { printf '%s\\0' ${name} "$@" '<end>' >&3; }`).join('\n')

/** Returns the calls that a command line makes, each as a program and its arguments. No real program can run. */
export function pasted(line: string, shell = 'sh'): string[][] {
  return pastedEach([line], shell).flat()
}

/** Returns the calls of each line. The lines run in subshells of one shell, because a large test process starts programs slowly. */
export function pastedEach(lines: readonly string[], shell = 'sh'): string[][][] {
  if (lines.length === 0) return []
  const script = `PATH=/nonexistent\n${stubs}\nmktemp() { echo /dev/null; }\nfor line; do (eval "$line"; wait); printf '<line>\\0' >&3; done`
  const { output, error } = spawnSync(`/bin/${shell}`, ['-c', script, shell, ...lines], { stdio: ['ignore', 'ignore', 'ignore', 'pipe'] })
  if (error) throw error
  const endingWith = (text: string, end: string) => text.split(end).slice(0, -1)
  const records = endingWith(String(output[3]), '<line>\0')
  if (records.length !== lines.length) throw new Error(`the shell exited at: ${lines[records.length]}`)
  return records.map((record) => endingWith(record, '<end>\0').map((call) => endingWith(call, '\0')))
}
