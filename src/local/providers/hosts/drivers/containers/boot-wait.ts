/** Waits inside a host for its boot. Entering a container is slow, so the first command on a new host can do that too. */
import type { RunResult } from '../../../../run-child.js'
import { untilSocket } from './boot-scripts.js'

/** Waits a few seconds for the boot to finish, and prints systemd's state. */
export const bootStateScript = `${untilSocket('/run/systemd/private')}
timeout 5 systemctl is-system-running --wait || systemctl is-system-running`

const bootedLine = 'booted\n'
const afterBootScript = `state=$({ ${bootStateScript}; } < /dev/null 2> /dev/null)
[[ $state =~ (running|degraded)$ ]] || exit 1
printf '${bootedLine}'
exec "$@"`

/** Returns a command that runs `argv` only if the boot finishes within a few seconds. */
export function afterBoot(argv: readonly string[]): string[] {
  return ['bash', '-c', afterBootScript, 'bash', ...argv]
}

/** Takes the result of such a command. Returns that of its program, or undefined if the program has not run. */
export function resultAfterBoot(result: RunResult): RunResult | undefined {
  return result.stdout.startsWith(bootedLine) ? { ...result, stdout: result.stdout.slice(bootedLine.length) } : undefined
}
