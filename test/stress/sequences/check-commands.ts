/** Checks that a command ends, and that its exit code is true. */
import { quorumOf } from '../../../src/base/quorum.js'
import type { Power } from '../../../src/local/providers/hosts/driver.js'
import type { Run } from '../../support/programs.js'
import type { State } from './state.js'
import { Violation } from './violation.js'

export interface Outcome {
  readonly step: string
  readonly code: number | null
  readonly before: State
  readonly after: State
  /** Whether a fault, a replaced member or a missing snapshot can stand in the way of a command that needs a working cluster. */
  readonly isHindered: boolean
  /** Whether the cluster's own directory is full, so that any command can fail. */
  readonly isDiskFull: boolean
}

const powerAfter: Readonly<Record<string, Power>> = { kill: 'off', stop: 'off', pause: 'paused', start: 'on', resume: 'on' }

export function checkEnded(command: string, { code, stderr }: Run): void {
  if (code === null) throw new Violation('hang', `\`${command}\` did not exit by itself`)
  if (/^ +at .*:\d+:\d+\)?$/m.test(stderr)) throw new Violation('crash', `\`${command}\` printed a stack trace`)
}

export function checkExitCode(outcome: Outcome): void {
  const { step, code, before, isDiskFull } = outcome
  if (code !== 0) {
    if (!isDiskFull && mustSucceed(outcome))
      throw new Violation('exit code', `"${step}" exited with ${code}, although nothing prevented it`)
  } else if (step.startsWith('recover') && before.synced.length >= quorumOf(before.members.length))
    throw new Violation('exit code', `"${step}" exited with 0, although etcd had a quorum`)
  else if (!hasEffect(outcome)) throw new Violation('exit code', `"${step}" exited with 0 without its effect`)
}

function mustSucceed({ step, before, isHindered }: Outcome): boolean {
  const [verb = '', target = ''] = step.split(' ')
  const power = before.power[target]
  if (verb === 'down' || verb === 'heal') return true
  if (verb === 'start' && power) return !isHindered
  if (verb in powerAfter && power) return power !== 'off' || verb === 'stop'
  if (isHindered) return false
  if (verb === 'up' || verb === 'restore') return true
  if (verb === 'restore-on' || verb === 'test-backup') return target === '' || power === 'on'
  if (verb === 'unfence') {
    const fenced = before.replaced.filter((name) => before.synced.includes(name))
    return fenced.includes(target) && fenced.length >= quorumOf(before.members.length)
  }
  const running = before.members.filter((name) => before.power[name] === 'on').length
  if (verb.startsWith('recover')) return running > 0 && running < quorumOf(before.members.length)
  return before.problems.length === 0
}

function hasEffect({ step, before, after, isDiskFull }: Outcome): boolean {
  const [verb = '', target = '', node = ''] = step.split(' ')
  const isEvery = (wanted: Power): boolean => Object.values(after.power).every((power) => power === wanted)
  // A member can start, and then exit at its next write.
  if (isDiskFull && (verb === 'start' || verb === 'up')) return true
  // A simulated worker has no power of its own while its fleet is off.
  if (verb in powerAfter && target in after.power) return after.power[target] === powerAfter[verb] || after.power.fleet === 'off'
  if (verb === 'up' || verb === 'restore') return isEvery('on') && after.replaced.length === 0
  if (verb === 'down') return isEvery('off')
  if (verb === 'partition') return after.isolated.includes(target)
  if (verb === 'heal') return after.isolated.length === 0
  if (verb === 'node') return target === 'add' ? after.nodes.length === before.nodes.length + 1 : !after.nodes.includes(node)
  return true
}
