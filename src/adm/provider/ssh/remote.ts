/** Runs commands on a remote host through the local ssh client, with the user's keys, agent and configuration. */
import { homedir } from 'node:os'
import { spawn } from '../../../base/node/child-process.js'
import { shellWord } from '../../../base/shell-word.js'
import type { HostEntry, SshSettings } from './hosts-file.js'

export interface RemoteResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface Remote {
  readonly host: HostEntry
  /** Runs a command as root. `onLine` receives each line of output as it arrives. */
  run(command: readonly string[], options?: { input?: string | Uint8Array; onLine?(line: string): void }): Promise<RemoteResult>
}

const defaultUser = 'root'
const outputLengthMax = 4 * 2 ** 20

/** Returns the options of ssh. `controlDir` holds the sockets of shared connections. Without it, each command connects again. */
export function sshFlags(
  { user = defaultUser, port = 22, identityFile, options = {} }: SshSettings,
  controlDir: string | undefined,
): string[] {
  const given = {
    BatchMode: 'yes',
    ConnectTimeout: '10',
    ServerAliveInterval: '15',
    ...(controlDir === undefined
      ? { ControlMaster: 'no', ControlPath: 'none' }
      : { ControlMaster: 'auto', ControlPath: `${controlDir}/%C`, ControlPersist: '60' }),
    ...options,
  }
  return [
    ...Object.entries(given).flatMap(([name, value]) => ['-o', `${name}=${value}`]),
    '-p',
    String(port),
    '-l',
    user,
    ...(identityFile ? ['-i', identityFile.replace(/^~(?=\/)/, homedir())] : []),
  ]
}

export function sshRemote(host: HostEntry, settings: SshSettings, controlDir: string | undefined): Remote {
  const { user = defaultUser } = settings
  const flags = sshFlags(settings, controlDir)
  return {
    host,
    run(command, { input, onLine } = {}) {
      const words = user === 'root' ? command : ['sudo', '-n', ...command]
      // The remote shell splits the command line again, so each word is quoted.
      const child = spawn('ssh', [...flags, host.address, '--', words.map(shellWord).join(' ')], { stdio: ['pipe', 'pipe', 'pipe'] })
      return new Promise((resolve) => {
        const output = { stdout: '', stderr: '' }
        for (const name of ['stdout', 'stderr'] as const) {
          let open = ''
          child[name].setEncoding('utf8').on('data', (text: string) => {
            output[name] = (output[name] + text).slice(-outputLengthMax)
            const lines = (open + text).split('\n')
            open = lines.pop() ?? ''
            for (const line of lines) onLine?.(line)
          })
        }
        child.once('error', (error) => resolve({ code: 127, ...output, stderr: error.message }))
        child.once('close', (code) => resolve({ code: code ?? 255, ...output }))
        child.stdin.on('error', () => undefined)
        child.stdin.end(input)
      })
    },
  }
}
