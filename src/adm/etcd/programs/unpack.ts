/** Turns a snapshot into the data directories of a new etcd cluster, and checks that etcd can start them. It changes no member. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Clock } from '../../../base/clock.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { spawnBound } from '../../../base/node/bound-child.js'
import { makeDirectory, remove } from '../../../base/node/files.js'
import { type Warning, warning } from '../../../base/warning.js'
import type { MemberClient } from '../../../storage/etcd/member-client.js'
import { copyWithRevision } from '../../../storage/etcd/snapshot/raise-revision.js'
import { copyMember } from './copy-member.js'
import { withPrivateEtcd } from './private-etcd.js'
import type { EtcdPrograms } from './programs.js'

export interface NewMember {
  readonly name: string
  readonly peerUrl: string
  /** It must not exist yet. */
  readonly dataDir: string
}

export interface BuildOptions {
  readonly programs: EtcdPrograms
  /** A verified snapshot of etcd. */
  readonly snapshot: string
  /** The revision that the new data starts at, from `restoredRevision`. The data has no history, so every watcher lists again. */
  readonly revision: number
  readonly members: readonly NewMember[]
  /** A directory for temporary files. Its other contents are left alone. */
  readonly workDir: string
  /** Aborting it kills the restore tool. */
  readonly signal?: AbortSignal | undefined
}

export interface UnpackOptions extends Omit<BuildOptions, 'signal'> {
  readonly clock: Clock
  warn(message: Warning): void
  /** For a cluster of one: tries the member's data itself instead of a copy, and lets `run` write to it before any client can. */
  readonly firstStart?: { readonly clientUrl: string; run(client: MemberClient): Promise<void> }
}

/** Throws QuorateError RestoreFailed if the data cannot be built or started. The caller removes the members' directories. */
export async function unpackSnapshot(options: UnpackOptions): Promise<void> {
  const { programs, revision, members, clock, warn, firstStart } = options
  await buildData(options)
  if (programs.etcd === undefined)
    return warn(
      warning("the restored data could not be tried, because this host has no etcd binary of the member's version", {
        changesNoResult: 'the restore still fails if the member does not start with the data',
      }),
    )
  const workDir = join(options.workDir, 'trial')
  try {
    const member = firstStart && { ...(members[0] as NewMember), clientUrl: firstStart.clientUrl }
    makeDirectory(workDir)
    if (!member) await createTrialData(options, join(workDir, 'data'))
    await withPrivateEtcd({ workDir, program: programs.etcd, clock, member }, async (client) => {
      await client.prove()
      const status = await client.status()
      if (status.revision < revision) throw new Error(`it starts at revision ${status.revision} instead of ${revision}`)
      await firstStart?.run(client)
    })
  } catch (error) {
    throw cannotStart(programs, error)
  } finally {
    remove(workDir)
  }
}

/** A start changes the data, so etcd gets a copy. One member of several cannot serve alone, so the same tool builds a cluster of one. */
function createTrialData(options: BuildOptions, dataDir: string): Promise<void> {
  const [first, ...others] = options.members as [NewMember, ...NewMember[]]
  if (others.length > 0) return buildData({ ...options, members: [{ ...first, dataDir }] })
  return copyMember(join(first.dataDir, 'member'), join(dataDir, 'member'))
}

/** Returns the error for restored data that etcd does not start or serve. */
export function cannotStart({ etcd, restoreTool }: EtcdPrograms, error: unknown): QuorateError {
  const advice = 'Use the etcd version that the snapshot was taken from, with its restore tool, or use another snapshot.'
  return restoreFailed(`${etcd} cannot start the data that ${restoreTool} restored`, messageOf(error), advice)
}

/** Builds the data without trying it. */
export async function buildData({ programs, snapshot, revision, members, workDir, signal }: BuildOptions): Promise<void> {
  const file = join(workDir, 'raised.db')
  const common = [
    `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')}`,
    // A unique token gives a new cluster ID, so the members of the old cluster are rejected.
    `--initial-cluster-token=restored-${randomBytes(8).toString('hex')}`,
    '--skip-hash-check=true',
  ]
  makeDirectory(workDir)
  try {
    copyWithRevision(snapshot, file, revision)
    for (const { name, peerUrl, dataDir } of members) {
      const own = [`--name=${name}`, `--initial-advertise-peer-urls=${peerUrl}`, `--data-dir=${dataDir}`]
      await runRestoreTool(programs.restoreTool, [file, ...own, ...common], signal)
    }
  } finally {
    remove(file)
  }
}

async function runRestoreTool(program: string, args: readonly string[], signal: AbortSignal | undefined): Promise<void> {
  signal?.throwIfAborted()
  // If it outlived a killed command, it would write into the next run's directory.
  const child = spawnBound(program, ['snapshot', 'restore', ...args], { env: { ...process.env, ETCDCTL_API: '3' } })
  signal?.addEventListener('abort', () => child.kill('SIGKILL'))
  child.stdout.resume()
  const [stderr, [code, exitSignal]] = await Promise.all([text(child.stderr), once(child, 'exit')])
  if (code === 0) return
  // A usage text or a stack trace can follow the cause.
  const lines = stderr.trim().split('\n')
  const reason = lines.find((line) => /^(Error|panic):/.test(line)) ?? (lines.at(-1) || `it exited with ${code ?? exitSignal}`)
  throw restoreFailed(
    `"${program} snapshot restore" failed`,
    reason,
    "Check the snapshot, and use the etcdutl of the cluster's etcd version.",
  )
}

function restoreFailed(problem: string, reason: string, advice: string): QuorateError {
  const nextStep = /no space left/i.test(reason) ? 'Free up disk space, then run the command again.' : advice
  return new QuorateError('RestoreFailed', `${problem}: ${reason}`, { remedy: `The etcd data was not changed. ${nextStep}` })
}
