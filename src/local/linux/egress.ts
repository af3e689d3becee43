/**
 * Gives a network namespace outbound access through slirp4netns. A background process runs it, and records a failure in a file, from which
 * `up` reports it.
 */
import { join } from 'node:path'
import type { ComponentDeps } from '../../base/component.js'
import { QuorateError } from '../../base/errors.js'
import { type BoundChild, spawnBound } from '../../base/node/bound-child.js'
import { readIfPresent, remove, writeFileAtomically } from '../../base/node/files.js'
import { pollUntil } from '../../base/poll.js'
import { scaled } from '../../base/timeout-scale.js'
import { type Effort, failUnlessBestEffort } from '../best-effort.js'

const failureName = 'egress-failure'
const startTimeoutMs = 10_000
const pollMs = 10

export interface EgressOptions {
  /** A process in the network namespace. */
  readonly pid: number
  /** The directory for the record of a failure. */
  readonly directory: string
  /** Additional flags of slirp4netns. */
  readonly flags?: readonly string[]
}

type Deps = Pick<ComponentDeps, 'clock' | 'logger'>

/** Resolves once the namespace has its default route, or the failure is recorded. */
export async function startEgress({ pid, directory, flags = [] }: EgressOptions, deps: Deps): Promise<BoundChild> {
  remove(join(directory, failureName))
  const child = spawnBound('slirp4netns', ['--configure', ...flags, '--disable-host-loopback', String(pid), 'tap0'])
  let stderr = ''
  let hasEnded = false
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr = (stderr + text).slice(-1_000)))
  child.stdout.resume()
  child.once('close', (code) => {
    if (code) recordEgressFailure(directory, code === 127 ? 'slirp4netns is not installed' : `slirp4netns exited: ${stderr.trim()}`, deps)
    hasEnded = true
  })
  const hasRoute = (): boolean => /^tap0\s+0{8}\s/m.test(readIfPresent(`/proc/${pid}/net/route`) ?? '')
  const polling = { clock: deps.clock, timeoutMs: scaled(startTimeoutMs), intervalMs: pollMs }
  if (!(await pollUntil(polling, () => hasEnded || hasRoute()))) recordEgressFailure(directory, 'slirp4netns did not start in time', deps)
  return child
}

/** `cause` completes the sentence "There is no outbound access, because…". */
export function recordEgressFailure(directory: string, cause: string, { logger }: Deps): void {
  logger.error('Failed to provide outbound network access', { cause })
  writeFileAtomically(join(directory, failureName), cause)
}

/** Throws QuorateError RuntimeMissing if a failure is recorded in the directory, unless the user accepts that. */
export function checkEgress(directory: string, cluster: string, effort: Effort): void {
  const cause = readIfPresent(join(directory, failureName))
  if (cause === undefined) return
  failUnlessBestEffort(
    effort,
    new QuorateError('RuntimeMissing', `cluster "${cluster}" is running, but its pods have no outbound network access, because ${cause}`, {
      remedy: `Fix that, and then run \`quorate down ${cluster}\` and \`quorate up ${cluster}\`.`,
    }),
  )
}
