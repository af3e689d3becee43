/** Implements `LocalStore` for a lab. This machine cannot reach its etcd, so the hosts run `quorate etcd` and the snapshot is copied. */
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import type { RecoverOptions, Recovery } from '../../../adm/etcd/recover.js'
import type { RestoreOptions } from '../../../adm/etcd/restore.js'
import type { SavedSnapshot } from '../../../adm/etcd/save.js'
import { writeSnapshotFile } from '../../../adm/etcd/snapshot-writer.js'
import { QuorateError, messageOf } from '../../../base/errors.js'
import { joinHostPort } from '../../../base/host-port.js'
import { spawn } from '../../../base/node/child-process.js'
import { scaled } from '../../../base/timeout-scale.js'
import { historyOf, readStoredView, withRecordedMembers } from '../../../storage/etcd/fence/history.js'
import { type SnapshotInfo, assertSnapshotOf, readSnapshot } from '../../../storage/etcd/snapshot/snapshot-file.js'
import { onlyOnHosts } from '../../capabilities.js'
import type { LocalStore } from '../../cluster.js'
import { type Progress, restartOptions } from '../../config/options.js'
import { withClusterLock } from '../../context.js'
import { clusterAlive } from '../provider.js'
import { bootHosts } from './boot.js'
import { currentEtcd, currentHost } from './current-etcd.js'
import { type Host, withPower } from './driver.js'
import { commandTimeoutMs, memberHosts, runEtcd, runningMembers, runStep } from './etcd-commands.js'
import { Lab, openLab } from './lab.js'
import { lostFlags } from './lost-hosts.js'
import { startNetwork } from './network.js'
import { untilReady } from './ready.js'
import { recoverLab } from './recover.js'
import { downLab } from './teardown.js'
import { upLab } from './up.js'

/** A restore without --force must not take a busy member for a dead one. */
const aliveTimeoutMs = 30_000
const readyWaitMs = 300_000

export function labStore(lab: Lab): LocalStore {
  return {
    kind: lab.state.store,
    access() {
      throw onlyOnHosts(lab.state.name, lab.hosts('control-plane')[0]?.name)
    },
    save: (file) => save(lab, file),
    restore: (options, progress) => restore(lab, options, progress),
    recover: (options, progress) => recover(lab, options, progress),
  }
}

async function save(lab: Lab, file: string): Promise<SavedSnapshot> {
  const host = (await currentFirst(lab))[0]
  try {
    return await withTemporaryFile(host, async (path) => {
      const { member, hasQuorum, skipped } = JSON.parse(await runEtcd(host, 'snapshot', 'save', path, '--output=json')) as SavedSnapshot
      return { ...(await download(host, path, file)), member, hasQuorum, skipped }
    })
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'FileUnwritable') throw error
    throw new QuorateError('SnapshotFailed', `cannot save a snapshot of cluster "${lab.state.name}": ${messageOf(error)}`, {
      remedy: `Run \`${lab.command('doctor')}\` to check the etcd members.`,
      cause: error,
    })
  }
}

function download(host: Host, path: string, file: string): Promise<SnapshotInfo> {
  // The host resolves the path, so a symbolic link there cannot lead to a file of this machine.
  const [program = '', ...args] = host.command(['cat', '--', path])
  return writeSnapshotFile(file, (output) =>
    once(spawn(program, args, { stdio: ['ignore', output, 'ignore'], timeout: scaled(commandTimeoutMs) }), 'close'),
  )
}

async function recover(lab: Lab, options: RecoverOptions, progress: Progress): Promise<Recovery> {
  const { context, state } = lab
  const recovery = await withClusterLock(context, state.name, () => recoverLab(openLab(context, state.name), options, progress))
  const controlPlanes = (await withPower(lab.hosts('control-plane'), 'on')).filter(({ partition }) => partition === undefined)
  if (state.init && !options.dryRun && controlPlanes.length > 0)
    await untilReady(lab, { nodes: controlPlanes, systemPods: false, waitMs: readyWaitMs, progress, signal: new AbortController().signal })
  return recovery
}

async function restore(lab: Lab, options: RestoreOptions, progress: Progress): Promise<void> {
  const { context, state } = lab
  const info = readSnapshot(options.file, options)
  assertSnapshotOf('etcd', info, options.file)
  await withClusterLock(context, state.name, async () => {
    const current = openLab(context, state.name)
    if (!options.force && (await currentEtcd(current, aliveTimeoutMs)).kind !== 'no-quorum') throw clusterAlive(state.name, info.revision)
    await restoreMembers(current, options, progress)
  })
  progress.done(`Restored revision ${info.revision}`)
  // The kubelets and other clients still cache objects from after the snapshot.
  progress.working('Restarting the hosts')
  await downLab(context, state.name)
  await upLab(context, restartOptions(state, readyWaitMs, progress))
}

/** Restores one member and lets the others rejoin it, as an administrator does on real hosts. */
async function restoreMembers(lab: Lab, { file, checkDigest, lost }: RestoreOptions, progress: Progress): Promise<void> {
  const isolated = memberHosts(lab).find((host) => host.partition !== undefined)
  if (isolated)
    throw new QuorateError('EtcdUnreachable', `cannot restore etcd while a partition isolates ${isolated.name}`, {
      remedy: `Run \`${lab.command('heal')}\` first.`,
    })
  progress.working('Restoring the etcd members')
  await lab.driver.recover?.(lab.state.hosts, { progress, signal: new AbortController().signal })
  if (!(await lab.driver.hasNetwork())) await startNetwork(lab)
  await bootHosts(lab, await withPower(lab.hosts('control-plane', 'etcd'), 'off', 'paused'))
  const [first, ...others] = await currentFirst(lab)
  const memberUrls = historyOf(withRecordedMembers(readStoredView(file))).formerEndpoints
  try {
    const flags = await lostFlags(lab, first, { memberUrls, checked: [first, ...others], named: lost })
    await withTemporaryFile(first, async (path) => {
      await first.must(['dd', `of=${path}`, 'bs=1M'], { stdin: createReadStream(file), timeoutMs: commandTimeoutMs })
      await runStep(first, progress, 'snapshot', 'restore', path, '--force', ...flags, ...(checkDigest ? [] : ['--skip-hash-check']))
    })
    for (const host of others) await runStep(host, progress, 'rejoin', `--endpoints=https://${joinHostPort(lab.addressOf(first), 2379)}`)
  } catch (error) {
    throw new QuorateError('RestoreFailed', `cannot restore cluster "${lab.state.name}": ${messageOf(error)}`, {
      remedy: `Run \`${lab.command('doctor')}\` to find the cause. After you fix it, run the restore again with --force.`,
      cause: error,
    })
  }
}

/** Returns the running hosts that have a member, starting with one of the current cluster. */
async function currentFirst(lab: Lab): Promise<[Host, ...Host[]]> {
  const [hosts, verdict] = await Promise.all([runningMembers(lab), currentEtcd(lab)])
  const first = hosts.find(({ name }) => name === currentHost(verdict)) ?? hosts[0]
  return [first, ...hosts.filter((host) => host !== first)]
}

/** The file is in root's home directory, because a snapshot contains Secrets and /tmp is in memory. */
async function withTemporaryFile<T>(host: Host, use: (path: string) => Promise<T>): Promise<T> {
  const path = (await host.must(['mktemp', '/root/.snapshot-XXXXXX'])).trim()
  try {
    return await use(path)
  } finally {
    await host.exec(['rm', '-f', '--', path])
  }
}
