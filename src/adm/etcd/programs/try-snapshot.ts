/**
 * Tests a backup: restores it as a real restore would, but into a temporary directory, and reads all of its data. It contacts no member and
 * starts no API server, so no cluster can learn of the copy.
 */
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { silentLogger } from '../../../base/logger.js'
import { untilAborted } from '../../../base/until-aborted.js'
import { openEmbeddedStore } from '../../../storage/embedded/embedded.js'
import { restoreDirectory, verifySnapshot } from '../../../storage/embedded/restore.js'
import { openEtcdStore } from '../../../storage/etcd/etcd.js'
import { BoltFile } from '../../../storage/etcd/snapshot/bolt-file.js'
import { restoredRevision } from '../../../storage/etcd/snapshot/restored-revision.js'
import { assertSnapshotOf, readSnapshot, type SnapshotInfo } from '../../../storage/etcd/snapshot/snapshot-file.js'
import type { Store } from '../../../storage/store.js'
import { withPrivateEtcd } from './private-etcd.js'
import { findEtcdPrograms, requireEtcd } from './programs.js'
import { withScratchDirectory } from './scratch-directory.js'
import { readContents, type StoreContents } from './store-contents.js'
import { buildData, cannotStart } from './unpack.js'

export interface TrialOptions {
  readonly file: string
  /** Set to false for a copy of a data file, which has no checksum. */
  readonly checkDigest: boolean
  /** The kind of store that the snapshot must be of. Defaults to any. */
  readonly store?: SnapshotInfo['store'] | undefined
  /** The etcd to use, with the default of `findEtcdPrograms`. */
  readonly etcd?: string | undefined
  /** The directory for etcd's temporary data, with the default of `withScratchDirectory`. */
  readonly scratchParent?: string
  readonly clock: Clock
  readonly signal: AbortSignal
}

export interface TriedSnapshot extends Pick<SnapshotInfo, 'store' | 'revision' | 'sizeBytes'>, StoreContents {
  readonly objects: Readonly<Record<string, number>>
  /** The version of the etcd that started the data. The embedded store has none. */
  readonly etcdVersion?: string
}

/** etcd allocates two log files of 64 MB. The rest is left for the host's other programs. */
const etcdLogBytes = 192 * 2 ** 20

/** Returns the temporary space that the test of an etcd snapshot needs. */
export function trialBytes(snapshotBytes: number): number {
  return 2 * snapshotBytes + etcdLogBytes
}

/** Throws QuorateError SnapshotUnusable or RestoreFailed if the backup would not bring a cluster back. */
export async function trySnapshot(options: TrialOptions): Promise<TriedSnapshot> {
  const { file, signal } = options
  const info = readSnapshot(file, options)
  assertSnapshotOf(options.store ?? info.store, info, file)
  const { store, revision, sizeBytes } = info
  const { objects, ...contents } = await (store === 'etcd' ? tryEtcd(options, info) : tryEmbedded(options, info)).catch(
    (error: unknown) => {
      throw signal.aborted ? new QuorateError('Interrupted', `interrupted: ${file} was not tested`) : error
    },
  )
  if (objects) return { store, revision, sizeBytes, ...contents, objects }
  throw new QuorateError('SnapshotUnusable', `${file} holds no Kubernetes cluster: it has no kube-system namespace`, {
    remedy: "Check that the snapshot was saved from the cluster's etcd, and not from another etcd on the same host.",
  })
}

async function tryEtcd(options: TrialOptions, info: SnapshotInfo): Promise<StoreContents & { etcdVersion: string }> {
  const { file, etcd, scratchParent, clock, signal } = options
  assertComplete(file)
  const program = requireEtcd(etcd)
  const programs = findEtcdPrograms(program)
  const tryIn = async (workDir: string): Promise<StoreContents & { etcdVersion: string }> => {
    // The only member never connects to its own peer URL.
    const members = [{ name: 'test', peerUrl: 'https://127.0.0.1:1', dataDir: join(workDir, 'data') }]
    await buildData({ programs, snapshot: file, revision: restoredRevision(info.revision, clock.now()), members, workDir, signal })
    return withPrivateEtcd({ workDir, program, clock, signal }, async (client, tls) => {
      const { version } = await client.status()
      const store = openEtcdStore({ endpoints: [client.url], tls, clock, logger: silentLogger })
      return { etcdVersion: version, ...(await readAndClose(store, signal)) }
    }).catch((error: unknown) => {
      throw cannotStart(programs, error)
    })
  }
  return withScratchDirectory(trialBytes(info.sizeBytes), tryIn, scratchParent)
}

/** Without a checksum, a restore accepts a file that has lost only free pages. A backup that was cut short still fails its test. */
function assertComplete(file: string): void {
  const database = new BoltFile(file)
  try {
    database.assertComplete()
  } finally {
    database.close()
  }
}

function tryEmbedded({ file, clock, signal }: TrialOptions, info: SnapshotInfo): Promise<StoreContents> {
  return withScratchDirectory(2 * info.sizeBytes, async (dir) => {
    await restoreDirectory(dir, verifySnapshot(file, { checkDigest: false }), clock.now())
    return readAndClose(await openEmbeddedStore({ dir, clock }), signal)
  })
}

async function readAndClose(store: Store, signal: AbortSignal): Promise<StoreContents> {
  try {
    return await untilAborted(readContents(store), signal)
  } finally {
    await store.close()
  }
}
