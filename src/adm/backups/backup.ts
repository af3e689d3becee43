/**
 * Takes, tests and copies one backup, and then deletes old ones. It holds the host's lock only for moments, so it never starts during
 * another command, and never delays one. If a command changes the node meanwhile, the backup fails, and systemd repeats it.
 */
import { hostname } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { gitVersion } from '../../api/version.js'
import { timestamp } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import type { Client } from '../../client/client.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import { type BackupConfiguration, backupSettingsPath, parseBackupSettings } from '../config/backups.js'
import { defaultInit } from '../config/defaults.js'
import type { EtcdClusterState } from '../etcd/cluster-state.js'
import { hostSurvey } from '../etcd/host-survey.js'
import { ownMember } from '../etcd/own-member.js'
import type { SurveyOptions } from '../etcd/survey.js'
import { kubeconfigPath, localUrl } from '../kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../machine/cluster-client.js'
import { machineEtcd } from '../machine/facts.js'
import { withHostLock } from '../machine/host-lock.js'
import { installedNode } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { TaskContext } from '../timers/task.js'
import { archiveOf } from './archive.js'
import { initConfigurationText, ownEndpoint, ownKubeletConfiguration, readStoredSettings, type StoredSettings } from './configuration.js'
import { copyBackup } from './copy.js'
import { addBackup, type Backup, backupParts, createStaging, deleteBackup, finishBackup, listBackups } from './directory.js'
import { type Disk, diskOf, neededBytes } from './disk-space.js'
import { collectHostFiles, type HostFile } from './host-files.js'
import { manifestPatches } from './patches.js'
import { backupsToFree, surplusBackups } from './retention.js'
import { saveServing, servingEtcd, testSnapshot } from './snapshot.js'
import { type BackupStatus, backupStatusPath, backupStatusText, parseBackupStatus } from './status.js'

/** The parts of the host that are not files. */
export interface BackupIo {
  client(): Client
  survey(): SurveyOptions
  etcdVersion(): EtcdVersion
  disk(directory: string): Disk
}

interface NodeSetup {
  readonly node: string
  readonly configuration: string
  readonly hostFiles: readonly HostFile[]
}

export async function runBackup(context: TaskContext, io: BackupIo = hostIo(context)): Promise<void> {
  const { files, clock, signal, print } = context
  try {
    const settings = parseBackupSettings(files.read(backupSettingsPath))
    if (settings.disabled) return print(`Backups are turned off in ${backupSettingsPath}`)
    await backUpNode(context, io, settings)
    // Only the hosts of etcd's members need its programs.
    const lacksTest = listBackups(files).at(-1)?.testedWith === undefined && ownMember(files) !== undefined
    updateStatus(files, { succeededAt: timestamp(clock.now()), lacksTest, error: undefined })
  } catch (error) {
    if (signal.aborted) return print('The backup was stopped')
    updateStatus(files, { error: messageOf(error) })
    throw error
  }
}

function updateStatus(files: NodeFiles, change: BackupStatus): void {
  files.write(backupStatusPath, backupStatusText({ ...parseBackupStatus(files.read(backupStatusPath)), ...change }))
}

export function hostIo({ files, clock }: TaskContext): BackupIo {
  return {
    // The control plane endpoint could lead to another cluster than this node's etcd endpoints.
    client: () => clusterClient(files, [kubeconfigPath('admin')], { server: localUrl(ownEndpoint(files)), timeout: '1m0s' }),
    survey: () => hostSurvey({}, files, clock),
    etcdVersion: machineEtcd,
    disk: diskOf,
  }
}

async function backUpNode(context: TaskContext, io: BackupIo, { copyCommand }: BackupConfiguration): Promise<void> {
  const { files, signal, print } = context
  const staging = await whenHostIsFree(context, () => createStaging(files))
  const { capacityBytes } = io.disk(files.locate(staging))
  const path = await assemble(context, io, staging).finally(() => files.remove(staging))
  updateStatus(files, { history: listBackups(files).at(-1)?.history })
  print(`Saved ${path}`)
  try {
    if (copyCommand) await copyBackup(copyCommand, files.locate(path), signal)
    if (copyCommand) print(`Copied it with ${copyCommand[0]}`)
    finishBackup(files, path)
  } finally {
    // After a failed copy, this deletes only the backup of the previous failed attempt.
    await whenHostIsFree(context, () => deleteBackups(context, surplusBackups(listBackups(files), capacityBytes)))
  }
}

/** Returns the path of the new backup. */
async function assemble(context: TaskContext, io: BackupIo, staging: string): Promise<string> {
  const { files, clock, signal, print } = context
  const survey = io.survey()
  const etcd = await servingEtcd(survey)
  const stored = await storedSettings(io)
  const setup = await whenHostIsFree(context, () => readSetup(files, io, stored))
  makeRoom(context, io.disk(files.locate(staging)), etcd)
  const takenAt = timestamp(clock.now())
  const snapshotFile = files.locate(`${staging}/${backupParts.snapshot}`)
  const { revision, members } = await saveServing(snapshotFile, survey, etcd, signal)
  const after = await whenHostIsFree(context, () => readSetup(files, io, stored))
  // The snapshot could have values that only a newer key decrypts.
  if (!isDeepStrictEqual(keysIn(setup), keysIn(after)))
    throw new QuorateError('BackupFailed', "cannot take a backup, because this node's keys changed during the snapshot")
  writeFileAtomically(files.locate(`${staging}/${backupParts.files}`), await archiveOf(setup.hostFiles), { durable: true })
  files.write(`${staging}/${backupParts.configuration}`, setup.configuration)
  const testedWith = await testSnapshot(snapshotFile, etcd, context)
  print(
    testedWith
      ? `The snapshot of revision ${revision} passed its test with etcd ${testedWith}`
      : `Verified the checksum of revision ${revision}. To also test each snapshot, install the cluster's version of etcd and its restore tool`,
  )
  const facts = { takenAt, node: setup.node, quorateVersion: gitVersion, members: members.map(({ name }) => name), revision, testedWith }
  return whenHostIsFree(context, () => addBackup(files, staging, { ...facts, cluster: `${etcd.clusterId}/${stored.uid}` }))
}

async function storedSettings(io: BackupIo): Promise<StoredSettings> {
  const client = io.client()
  try {
    return await readStoredSettings(client)
  } finally {
    await client.close()
  }
}

function readSetup(files: NodeFiles, io: BackupIo, stored: StoredSettings): NodeSetup {
  const { name } = installedNode(files, hostname())
  const endpoint = ownEndpoint(files)
  const { timeouts } = defaultInit({}, { hostname: name, address: endpoint.advertiseAddress })
  const owner = { cluster: stored.cluster, nodeName: name, endpoint, startTimeout: timeouts.controlPlaneComponentHealthCheck }
  const patches = Array.from(manifestPatches(files, owner, io.etcdVersion), ([path, text]) => ({
    path,
    mode: 0o600,
    uid: 0,
    gid: 0,
    content: Buffer.from(text),
  }))
  const hostFiles = [...collectHostFiles(files, stored.cluster), ...patches]
  return { node: name, configuration: initConfigurationText(files, owner, stored), hostFiles }
}

/** Other files, such as those that a static pod writes, may change at any time. */
function keysIn({ hostFiles }: NodeSetup): HostFile[] {
  return hostFiles.filter(({ content }) => content?.includes('PRIVATE KEY') || content?.includes('EncryptionConfiguration'))
}

/** Deletes old backups only if that frees enough space. */
function makeRoom(context: TaskContext, { freeBytes, capacityBytes }: Disk, { members }: EtcdClusterState): void {
  const databaseBytes = Math.max(...members.map(({ dbSizeBytes = 0 }) => dbSizeBytes))
  const needed = neededBytes(databaseBytes, ownKubeletConfiguration(context.files), capacityBytes)
  const chosen = backupsToFree(listBackups(context.files), needed - freeBytes)
  if (chosen) return deleteBackups(context, chosen)
  const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`
  throw new QuorateError(
    'BackupFailed',
    `cannot take a backup, because its disk has ${mebibytes(freeBytes)} free. It needs ${mebibytes(needed)}, to leave room for etcd and to stay above the kubelet's eviction threshold`,
    { remedy: 'Free up disk space, or mount another disk at /var/backups.' },
  )
}

function deleteBackups({ files, print }: TaskContext, backups: readonly Backup[]): void {
  for (const { path } of backups) {
    deleteBackup(files, path)
    print(`Deleted ${path}`)
  }
}

/** Runs a short step with the host's lock, however long another command holds it first. */
async function whenHostIsFree<T>({ files, clock, signal, print }: TaskContext, step: () => T): Promise<T> {
  const stoppable = { monotonic: () => clock.monotonic(), sleep: (ms: number) => clock.sleep(ms, signal) }
  for (;;) {
    try {
      return await withHostLock({ files, clock: stoppable, print }, async () => step())
    } catch (error) {
      if (!(error instanceof QuorateError && error.code === 'HostBusy')) throw error
    }
  }
}
