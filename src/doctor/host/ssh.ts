/** Reaches a host with the user's own `ssh` program and configuration. It never prompts, and copies nothing to the host. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { joinHostPort } from '../../base/host-port.js'
import { quotedWord, sh, shellWord } from '../../base/shell-word.js'
import { RequestSlots } from '../../client/retrying-transport.js'
import { clipped } from '../objects/text.js'
import { programTimeoutMs, runProgram } from './run-program.js'
import { withSudo } from '../checks/scripts.js'
import { shellView } from './shell-view.js'
import { failedRead, type HostRunner, type HostView } from './view.js'

/** sshd allows 10 sessions on one connection by default. */
const sessionsMax = 8
/** A session can include a login, which takes long if sshd waits for DNS or a directory server. */
const sessionTimeoutMs = 2 * programTimeoutMs
const runSsh: HostRunner = (argv) => runProgram(argv, sessionTimeoutMs)
/** The exit code with which ssh reports an error of its own. */
const sshFailed = 255
/** Separates the program's output from anything that the user's shell prints when it starts. */
const marker = '--quorate-doctor--\n'
/** The time limit on the host ends a program that outlives its session. */
const wrapper = `echo ${marker.trim()}; PATH=$PATH:/usr/sbin:/sbin LC_ALL=C exec timeout ${(2 * sessionTimeoutMs) / 1000} "$@"`

/** Splits the values of --ssh. Throws QuorateError BadUsage for a value that ssh could read as an option, or that a shell would expand. */
export function destinationsOf(values: readonly string[]): readonly string[] {
  const destinations = values.flatMap((value) => value.split(',')).map((each) => each.trim())
  const invalid = destinations.find((each) => !/^(ssh:\/\/)?(\w[\w.@-]*@)?[\w:[][\w.:\]-]*$/.test(each))
  if (invalid === undefined) return [...new Set(destinations)]
  throw new QuorateError('BadUsage', `invalid value ${JSON.stringify(invalid)} for --ssh`, {
    remedy: 'Specify [USER@]HOST or ssh://[USER@]HOST:PORT. Put other options in ~/.ssh/config.',
  })
}

export interface SshConnection {
  /** Throws HostUnreadable if ssh cannot log in. */
  open(): Promise<HostView>
  close(): Promise<void>
}

/** All programs share one connection through the socket at `controlPath`. OpenSSH for Windows cannot share connections. */
export function sshConnection(destination: string, controlPath: string | undefined, run: HostRunner = runSsh): SshConnection {
  const sharing = controlPath ? ['ControlMaster=auto', `ControlPath="${controlPath.replaceAll('%', '%%')}"`, 'ControlPersist=60'] : []
  const options = ['BatchMode=yes', 'ConnectTimeout=20', 'ClearAllForwardings=yes', 'RemoteCommand=none', ...sharing]
  const ssh = ['ssh', '-T', '-a', '-x', ...options.flatMap((option) => ['-o', option])]
  const remote = limited(async (argv) => {
    const result = await run([...ssh, '--', destination, argv.map(shellWord).join(' ')])
    if (result.code === sshFailed && !result.stdout.includes(marker)) throw failedRead(clipped(result.stderr))
    return result
  })
  const runner =
    (prefix: readonly string[]): HostRunner =>
    async (argv) => {
      const { code, stdout, stderr } = await remote([...prefix, 'sh', '-c', wrapper, 'sh', ...argv]).catch((error: unknown) => {
        throw failedRead(`${messageOf(error)} (running ${argv[0]})`)
      })
      const at = stdout.indexOf(marker)
      if (at < 0) throw failedRead(clipped(stderr) || (code === 127 ? 'ssh is not installed' : `ssh exited with code ${code}`))
      return { code, stdout: stdout.slice(at + marker.length), stderr }
    }
  return {
    async open() {
      const isRoot = (await runner([])(['id', '-u'])).stdout.trim() === '0'
      const hasSudo = !isRoot && (await remote(['sudo', '-n', 'sh', '-c', 'true'])).code === 0
      const command = (script: string) =>
        isRoot ? `${sh`ssh ${destination}`} ${quotedWord(script)}` : `${sh`ssh -t ${destination}`} ${quotedWord(withSudo(script))}`
      return {
        ...shellView(destination, runner(hasSudo ? ['sudo', '-n'] : []), command),
        relay: async (address, port) => [...ssh, '-W', joinHostPort(address, port), '--', destination],
      }
    },
    async close() {
      if (controlPath) await run([...ssh, '-O', 'exit', '--', destination])
    },
  }
}

/**
 * Queues the programs that exceed `sessionsMax`. A failure loses only its own program. If all sessions fail in a row, a trivial
 * program tests the connection. If that fails too, the remaining programs fail immediately, which bounds the wait.
 */
function limited(run: HostRunner): HostRunner {
  const sessions = new RequestSlots(sessionsMax)
  let connectionTest: Promise<unknown> | undefined
  let failures = 0
  return async (argv) => {
    await sessions.enter(undefined)
    try {
      if (failures >= sessionsMax) {
        connectionTest ??= run(['true'])
        await connectionTest
        connectionTest = undefined
      }
      const result = await run(argv)
      failures = 0
      return result
    } catch (error) {
      failures++
      throw error
    } finally {
      sessions.leave()
    }
  }
}
