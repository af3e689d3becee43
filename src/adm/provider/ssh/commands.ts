/** Runs the provider's commands on hosts, and reports their failures. */
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import type { Remote, RemoteResult } from './remote.js'

export interface Hosts {
  readonly remotes: ReadonlyMap<string, Remote>
  print(host: string, line: string): void
}

/** Throws HostFailed with the last lines of output if the command fails. Other users can read `command`, so secrets go in `input`. */
export async function must(
  remote: Remote,
  command: readonly string[],
  { print }: Hosts,
  { input, quiet = false }: { input?: string | Uint8Array; quiet?: boolean } = {},
): Promise<RemoteResult> {
  const { name, address } = remote.host
  const result = await remote.run(command, {
    ...(input === undefined ? {} : { input }),
    ...(quiet ? {} : { onLine: (line: string) => void (line.startsWith('[') && print(name, line)) }),
  })
  if (result.code === 0) return result
  const said = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-12).join('\n  ')
  const isSsh = result.code === 255
  throw new QuorateError(
    'HostFailed',
    `${name} (${address}): ${isSsh ? 'SSH connection failed' : `"${command.slice(0, 2).join(' ')}" failed`}: ${said}`,
    {
      remedy: isSsh
        ? sh`Test the connection with "ssh ${address}". Set the user, key and SSH options under "ssh" in the hosts file.`
        : 'Fix the error, then run the command again. It skips the hosts that are already set up.',
    },
  )
}

/** Processes the items concurrently. A failure does not stop the others. */
export async function forAll<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const failures = (await Promise.allSettled(items.map(work))).flatMap((outcome) =>
    outcome.status === 'rejected' ? [outcome.reason as QuorateError] : [],
  )
  const [first] = failures
  if (!first) return
  throw failures.length === 1
    ? first
    : new QuorateError('HostFailed', failures.map(({ message }) => message).join('\n'), first.remedy ? { remedy: first.remedy } : {})
}
