/** Runs a suggested command in a real shell, as a user who pastes it. Every program is a stub that records its arguments. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

export const hasShell = (shell: string): boolean => existsSync(`/bin/${shell}`)

const programs = ['kubectl', 'quorate', 'crictl', 'journalctl', 'systemctl', 'grep', 'xargs', 'injected']
/** Descriptor 3 receives the calls, so that pipes and command substitutions cannot hide one. */
const stubs = programs.map((name) => `${name}() { printf '%s\\0' ${name} "$@" '<end>' >&3; }`).join('\n')

/** Returns the calls that a command line makes, each as a program and its arguments. No real program can run. */
export function pasted(line: string, shell = 'sh'): string[][] {
  const script = `PATH=/nonexistent\n${stubs}\nmktemp() { echo /dev/null; }\neval "$1"`
  const { output, error } = spawnSync(`/bin/${shell}`, ['-c', script, shell, line], { stdio: ['ignore', 'ignore', 'ignore', 'pipe'] })
  if (error) throw error
  const calls = String(output[3]).split('<end>\0')
  return calls.slice(0, -1).map((call) => call.split('\0').slice(0, -1))
}
