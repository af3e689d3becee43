/** Removes an etcd member through a lab's host. */
import { QuorateError } from '../../../../base/errors.js'
import { poll } from '../../../../base/poll.js'
import type { RunResult } from '../../../run-child.js'
import { commandTimeoutMs } from '../etcd-commands.js'
import { inTurn, type Lab } from '../lab.js'
import { reasonIn } from './host-report.js'
import type { MemberRemoval } from './plan.js'

/** etcd rejects a removal for five seconds after a member has connected. */
const retrying = { timeoutMs: 8_000, intervalMs: 1_000, callsMin: 2 }

export async function removeMember(lab: Lab, node: string, { memberId, through }: MemberRemoval): Promise<void> {
  const host = lab.host(through)
  const run = (...args: readonly string[]): Promise<RunResult> =>
    host.exec(inTurn('quorate', ['etcd', ...args]), { timeoutMs: commandTimeoutMs })
  /** Returns the reason for a failure. */
  const attempt = async (): Promise<string | undefined> => {
    const removal = await run('member', 'remove', memberId)
    if (removal.code === 0) return undefined
    // The response can be lost if the member was the leader.
    const list = await run('members', '--output=json')
    return list.code === 0 && !list.stdout.includes(`"${memberId}"`) ? undefined : reasonIn(removal)
  }
  const reason = await poll({ ...retrying, clock: lab.context.clock }, attempt, (failure) => failure === undefined)
  if (reason !== undefined)
    throw new QuorateError('EtcdRefused', `cannot remove ${node}, because ${through} could not remove its etcd member: ${reason}`, {
      remedy: `The host was kept. Run \`${lab.command('doctor')}\` to check the members, then run the command again.`,
    })
}
