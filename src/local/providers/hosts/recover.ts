/**
 * Recovers a lab's etcd as an administrator does on real hosts: `recover` on the most recent running host, and `rejoin` on the others.
 * A host that is off, paused or isolated counts as lost. It rejoins when `up` or `start` brings it back.
 */
import { join } from 'node:path'
import type { EtcdClusterState } from '../../../adm/etcd/cluster-state.js'
import type { RecoverOptions, Recovery } from '../../../adm/etcd/recover.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { joinHostPort } from '../../../base/host-port.js'
import { readIfPresent, remove, writeFileAtomically } from '../../../base/node/files.js'
import { retry } from '../../../base/poll.js'
import { retried, warning, warningLine } from '../../../base/warning.js'
import type { Progress } from '../../config/options.js'
import { nothingToRecover } from '../provider.js'
import { allSettled } from './all-settled.js'
import { type Host, withPower } from './driver.js'
import { commandTimeoutMs, memberHosts, runEtcd, runningMembers, runStep } from './etcd-commands.js'
import { inTurn, type Lab } from './lab.js'
import { lostFlags } from './lost-hosts.js'

/** The hosts that have yet to join the cluster that was recovered on `survivor`. */
interface PendingRejoins {
  readonly survivor: string
  readonly hosts: readonly string[]
}

const survivorWaitMs = 60_000

function pendingFile(lab: Lab): string {
  return join(lab.paths.dir, 'pending-rejoins.json')
}

export function hasPendingRejoins(lab: Lab): boolean {
  return readIfPresent(pendingFile(lab)) !== undefined
}

/** Call it with the cluster's lock. */
export async function recoverLab(lab: Lab, { dryRun, lost }: RecoverOptions, progress: Progress): Promise<Recovery> {
  progress.working('Checking that no etcd member has quorum, and reading the data of the survivors')
  const checked = await runningMembers(lab)
  const { host, recovery } = await chooseSurvivor(lab, checked, progress)
  const others = memberHosts(lab)
    .map(({ name }) => name)
    .filter((name) => name !== host.name)
  if (dryRun) return { ...recovery, toRejoin: others }
  writeFileAtomically(pendingFile(lab), JSON.stringify({ survivor: host.name, hosts: others } satisfies PendingRejoins))
  progress.working(`Recovering etcd on ${host.name}`)
  const flags = await lostFlags(lab, host, { memberUrls: recovery.toRejoin, checked, named: lost })
  const recovered = await recoverOn(lab, host, flags, progress)
  return { ...recovered, toRejoin: await rejoinPending(lab, progress) }
}

/** Isolated hosts are checked too, because they can have a quorum among themselves. */
async function chooseSurvivor(lab: Lab, running: readonly Host[], progress: Progress): Promise<{ host: Host; recovery: Recovery }> {
  const candidates: { host: Host; recovery: Recovery }[] = []
  const examine = async (host: Host): Promise<void> => {
    try {
      const recovery = await recoverOn(lab, host, ['--dry-run'])
      progress.done(`${host.name} ${host.partition === undefined ? 'can recover' : 'is isolated, and has'} revision ${recovery.revision}`)
      if (host.partition === undefined) candidates.push({ host, recovery })
    } catch (error) {
      if (!(error instanceof QuorateError && error.code === 'SnapshotFailed')) throw error
      progress.done(`Skipping ${error.message}`)
    }
  }
  await allSettled(running.map(examine))
  const [best] = candidates.toSorted(
    (a, b) => Number(b.recovery.resumed) - Number(a.recovery.resumed) || b.recovery.revision - a.recovery.revision,
  )
  if (best) return best
  throw new QuorateError('EtcdUnreachable', `no reachable host of cluster "${lab.state.name}" has usable etcd data`, {
    remedy: `Nothing was changed. Run \`${lab.command('heal')}\` or start another host, or restore a snapshot.`,
  })
}

/** Runs `quorate etcd recover` on a host, and throws its error with the same code. */
async function recoverOn(lab: Lab, host: Host, flags: readonly string[], progress?: Progress): Promise<Recovery> {
  const argv = inTurn('quorate', ['etcd', 'recover', '--output=json', ...flags])
  const { code, stdout, stderr } = await host.exec(argv, { timeoutMs: commandTimeoutMs })
  const lines = stderr.trim().split('\n')
  for (const line of lines) if (line.startsWith('[recover]')) progress?.done(`${host.name}: ${line}`)
  if (code === 0) return JSON.parse(stdout) as Recovery
  const last = lines.at(-1) ?? ''
  if (!last.startsWith('{"error":'))
    throw new QuorateError('RestoreFailed', `cannot recover etcd on ${host.name}: ${stderr.trim()}`, {
      remedy: `Run \`${lab.command('doctor')}\` to find the cause, then run the command again.`,
    })
  const { error } = JSON.parse(last) as { error: Pick<QuorateError, 'code' | 'message' | 'remedy'> }
  const remedy = error.code === 'ClusterAlive' ? nothingToRecover(lab.state.name) : error.remedy
  throw new QuorateError(error.code, `${host.name}: ${error.message}`, remedy ? { remedy } : {})
}

/**
 * Lets the running hosts that `recoverLab` left behind rejoin, and returns the names of those that remain. It skips a host that the survivor
 * lists as a member, so it changes nothing after a recovery that failed. Call it with the cluster's lock.
 */
export async function rejoinPending(lab: Lab, progress: Progress): Promise<readonly string[]> {
  const text = readIfPresent(pendingFile(lab))
  if (text === undefined) return []
  const pending = JSON.parse(text) as PendingRejoins
  let left = pending.hosts.filter((name) => memberHosts(lab).some((host) => host.name === name))
  const reachable = (await withPower(memberHosts(lab), 'on')).filter(({ partition }) => partition === undefined)
  const survivor = reachable.find(({ name }) => name === pending.survivor)
  if (!survivor) return left
  const urlOf = (host: Host): string => `https://${joinHostPort(lab.addressOf(host), 2379)}`
  for (const host of await runningMembers(lab)) {
    if (!left.includes(host.name) || host.partition !== undefined) continue
    progress.working(`Letting ${host.name} rejoin etcd`)
    const voters = await voterUrls(lab, survivor)
    if (!voters) {
      progress.done(
        warningLine(
          warning(
            `${host.name} cannot rejoin etcd yet, because ${survivor.name} has no quorum. If a recovery was interrupted, run \`${lab.command('etcd recover')}\` again`,
            retried,
          ),
        ),
      )
      break
    }
    if (!voters.includes(urlOf(host)))
      await runStep(host, progress, 'rejoin', `--endpoints=${urlOf(survivor)}`).catch((cause: unknown) => {
        throw new QuorateError('RestoreFailed', `${host.name} cannot rejoin the etcd cluster on ${survivor.name}: ${messageOf(cause)}`, {
          remedy: `Run \`${lab.command('doctor')}\` to find the cause. After you fix it, run \`quorate up ${lab.state.name}\`.`,
          cause,
        })
      })
    left = left.filter((name) => name !== host.name)
    writeFileAtomically(pendingFile(lab), JSON.stringify({ ...pending, hosts: left }))
  }
  if (left.length === 0) remove(pendingFile(lab))
  return left
}

/** Returns the client URLs of the voting members, or undefined without quorum. It waits, because the host may have just booted. */
async function voterUrls(lab: Lab, host: Host): Promise<string[] | undefined> {
  const polling = { clock: lab.context.clock, timeoutMs: survivorWaitMs, intervalMs: 1_000 }
  const status = await retry(polling, () => runEtcd(host, 'status', '--output=json')).catch(() => undefined)
  if (status === undefined) return undefined
  return (JSON.parse(status) as EtcdClusterState).members.filter(({ role }) => role !== 'learner').flatMap(({ endpoints }) => endpoints)
}
