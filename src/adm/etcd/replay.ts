/**
 * Reads the data directory of a member that serves no client. Its database (member/snap/db) can lag its write-ahead log, so a private etcd
 * replays a copy as a cluster of one. The directory itself is only read, and its member may be running.
 */
import { once } from 'node:events'
import { statSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { etcdEnvironment } from '../../base/etcd-environment.js'
import { spawnBound } from '../../base/node/bound-child.js'
import { makeDirectory, remove, writeFileAtomically } from '../../base/node/files.js'
import { pollUntil } from '../../base/poll.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { MemberClient } from '../../storage/etcd/member-client.js'

export interface ReplayOptions {
  readonly dataDir: string
  /** A new directory for the copy. It is removed afterward. */
  readonly workDir: string
  /** The etcd binary that the member runs. */
  readonly program: string
  readonly clock: Clock
}

const copyAttempts = 3
const startTimeoutMs = 240_000
const pollMs = 100

/** Calls `use` with a client of the replayed copy, which has the member's ID, cluster ID and alarms. */
export async function withReplay<T>(options: ReplayOptions, use: (client: MemberClient) => Promise<T>): Promise<T> {
  const { dataDir, workDir, clock } = options
  try {
    makeDirectory(join(workDir, 'data'))
    await copyMember(join(dataDir, 'member'), join(workDir, 'data/member'))
    const tls = await writeCredentials(workDir, clock.now())
    const url = `https://127.0.0.1:${await freePort()}`
    const etcd = startCopy(options, url)
    const client = new MemberClient({ url, tls, clock })
    try {
      // etcd serves clients only after it has applied its log.
      const serves = (): Promise<boolean> => client.status().then(Boolean, etcd.assertRunning)
      if (!(await pollUntil({ clock, timeoutMs: startTimeoutMs, intervalMs: pollMs }, serves)))
        throw new QuorateError('EtcdDown', 'etcd did not replay the write-ahead log in time')
      return await use(client)
    } finally {
      client.close()
      await etcd.kill()
    }
  } finally {
    remove(workDir)
  }
}

/** The log is copied last, so it is never behind the database. A copy of a database that changed meanwhile could be torn. */
async function copyMember(source: string, target: string): Promise<void> {
  const changedAt = (): bigint => statSync(join(source, 'snap/db'), { bigint: true }).mtimeNs
  const filter = (path: string): boolean => !path.endsWith('.tmp')
  for (let attempt = 0; attempt < copyAttempts; attempt++) {
    const before = changedAt()
    for (const part of ['snap', 'wal']) await cp(join(source, part), join(target, part), { recursive: true, dereference: true, filter })
    if (changedAt() === before) return
    remove(target)
  }
  throw new QuorateError('EtcdRuns', `etcd keeps writing to ${source}, so it probably has quorum`, {
    remedy: 'Run "quorate etcd status" to see why the member does not respond.',
  })
}

/** A CA of its own keeps the host's other users out of the copy, and the copy away from the real members. */
async function writeCredentials(dir: string, nowMs: number): Promise<{ ca: string; cert: string; key: string }> {
  const shared = { nowMs, keys: 'ECDSA-P256' } as const
  const ca = await createCa('etcd-replay-ca', shared)
  const leaf = await createLeaf(ca, { ...shared, commonName: 'etcd-replay', usages: ['client', 'server'], ipAddresses: ['127.0.0.1'] })
  const tls = { ca: ca.cert, ...leaf }
  for (const [name, pem] of Object.entries(tls)) writeFileAtomically(join(dir, `${name}.pem`), pem)
  return tls
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

function startCopy({ workDir, program }: ReplayOptions, url: string): { assertRunning(): false; kill(): Promise<void> } {
  const tlsFlags = ['--', '--peer-'].flatMap((prefix) => [
    `${prefix}trusted-ca-file=${join(workDir, 'ca.pem')}`,
    `${prefix}cert-file=${join(workDir, 'cert.pem')}`,
    `${prefix}key-file=${join(workDir, 'key.pem')}`,
    `${prefix}client-cert-auth=true`,
  ])
  const args = [
    '--force-new-cluster',
    `--data-dir=${join(workDir, 'data')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    '--listen-peer-urls=https://127.0.0.1:0',
    '--quota-backend-bytes=-1',
    '--heartbeat-interval=20',
    '--election-timeout=200',
    '--logger=zap',
    '--log-level=error',
    ...tlsFlags,
  ]
  // A variable such as ETCD_WAL_DIR or ETCD_CONFIG_FILE would point the copy at real data.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_')))
  const child = spawnBound(program, args, { env: { ...env, ...etcdEnvironment() } })
  let reason: string | undefined
  let hasExited = false
  child.stdout.resume()
  // Only errors are logged, and the first is the cause. A stack trace follows it.
  createInterface(child.stderr).on('line', (line) => {
    if (!/^\{"level":"(info|warn)"/.test(line)) reason ??= line.replace(/,"stacktrace":.*/, '}')
  })
  const exited = once(child, 'close')
    .catch((error: Error) => (reason = error.message))
    .then(() => (hasExited = true))
  return {
    assertRunning() {
      if (hasExited) throw new QuorateError('EtcdEnded', `etcd cannot open a copy of the data: ${reason ?? 'it was killed'}`)
      return false
    },
    async kill() {
      child.kill('SIGKILL')
      await exited
    },
  }
}
