/** Runs three etcd members with mutual TLS on the loopback interface, and API servers for them. All are removed when the test ends. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { retry } from '../../src/base/poll.js'
import { realClock } from '../../src/base/real-clock.js'
import { freePort, freePorts } from '../../src/base/testdata/free-ports.js'
import { createCa, createLeaf } from '../../src/pki/certificates.js'
import { historyOf, mergeHistories, readStoredView } from '../../src/storage/etcd/fence/history.js'
import { recoveryKey } from '../../src/storage/etcd/fence/records.js'
import { MemberClient } from '../../src/storage/etcd/member-client.js'
import { findEtcdPrograms } from '../../src/adm/etcd/programs/programs.js'
import { command } from './cluster.js'
import { must } from './programs.js'

const clock = realClock()
const configMaps = '/api/v1/namespaces/default/configmaps'

export async function kill(...children: ChildProcess[]): Promise<void> {
  const running = children.filter((child) => child.exitCode === null && child.signalCode === null)
  for (const child of running) child.kill('SIGKILL')
  await Promise.all(running.map((child) => once(child, 'exit')))
}

export async function etcdHosts() {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-etcd-hosts-'))
  const children: ChildProcess[] = []
  onTestFinished(async () => {
    await kill(...children)
    rmSync(dir, { recursive: true, force: true })
  })
  const tls = await credentials(join(dir, 'own'))
  await credentials(join(dir, 'other'))
  const ports = await freePorts(6)
  const url = (host: number) => `https://127.0.0.1:${ports[host]}`
  const peer = (host: number) => `http://127.0.0.1:${ports[host + 3]}`
  const identity = (host: number, hosts: number[]) => [
    `--name=m${host}`,
    `--data-dir=${dir}/m${host}`,
    `--initial-advertise-peer-urls=${peer(host)}`,
    `--initial-cluster=${hosts.map((each) => `m${each}=${peer(each)}`).join(',')}`,
  ]
  const members: ChildProcess[] = []
  const snapshot = join(dir, 'snapshot.db')

  function start(host: number, ca: 'own' | 'other' = 'own'): void {
    const urls = [`--listen-client-urls=${url(host)}`, `--advertise-client-urls=${url(host)}`, `--listen-peer-urls=${peer(host)}`]
    const files = [`--cert-file=${dir}/${ca}.cert`, `--key-file=${dir}/${ca}.key`, `--trusted-ca-file=${dir}/own.ca`, '--client-cert-auth']
    members[host] = spawn('etcd', [...identity(host, [0, 1, 2]), ...urls, ...files], { stdio: 'ignore' })
    children.push(members[host])
  }

  /** Retries until the member responds. */
  function query<T>(host: number, use: (client: MemberClient) => Promise<T>): Promise<T> {
    const client = new MemberClient({ url: url(host), tls, clock })
    return retry({ clock, timeoutMs: 60_000, intervalMs: 100 }, () => use(client)).finally(() => client.close())
  }

  async function apiServer(...hosts: number[]) {
    const port = await freePort()
    const etcd = [
      `--etcd-servers=${hosts.map(url).join(',')}`,
      `--etcd-cafile=${dir}/own.ca`,
      `--etcd-certfile=${dir}/own.cert`,
      `--etcd-keyfile=${dir}/own.key`,
    ]
    const serving = [
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
      `--client-ca-file=${dir}/own.ca`,
      `--tls-cert-file=${dir}/own.cert`,
      `--tls-private-key-file=${dir}/own.key`,
    ]
    const env = { ...process.env, QUORATE_HOME: dir }
    const child = spawn(process.execPath, [command, 'kube-apiserver', ...etcd, ...serving], { env, stdio: ['ignore', 'ignore', 'pipe'] })
    children.push(child)
    let log = ''
    child.stderr.on('data', (chunk) => (log += chunk))
    const open = (path: string, body?: object) =>
      new Promise<IncomingMessage>((resolve, reject) => {
        const options = { host: '127.0.0.1', port, path, method: body ? 'POST' : 'GET', headers: { 'content-type': 'application/json' } }
        request({ ...options, ...tls }, resolve)
          .on('error', reject)
          .end(JSON.stringify(body))
      })
    /** Returns the status code and the body in one string. */
    const call = (path: string, body?: object) =>
      open(path, body).then(async (response) => `${response.statusCode} ${await text(response)}`, String)
    return {
      child,
      open,
      call,
      log: () => log,
      readyz: () => call('/readyz'),
      write: (name: string) => call(configMaps, { metadata: { generateName: name } }),
      readCache: () => call(`${configMaps}?resourceVersion=0`),
    }
  }

  for (const host of [0, 1, 2]) start(host)
  return {
    url,
    members,
    start,
    query,
    apiServer,
    async save(): Promise<void> {
      const pieces: Buffer[] = []
      await query(0, (client) => client.snapshot((piece) => pieces.push(Buffer.from(piece))))
      writeFileSync(snapshot, Buffer.concat(pieces))
    },
    /** Restores the snapshot with etcd's own tool on a host that has lost its data. */
    async restore(host: number): Promise<void> {
      await kill(members[host])
      rmSync(`${dir}/m${host}`, { recursive: true })
      const program = findEtcdPrograms().restoreTool
      await must(program, ['snapshot', 'restore', snapshot, ...identity(host, [host]), `--initial-cluster-token=t${children.length}`])
      start(host)
      await query(host, (client) => client.prove())
    },
    /** Stores the record of a restore that knew the snapshot and the clusters on the hosts in `seen`. */
    async record(host: number, { timeMs = clock.now(), seen = [] } = {}): Promise<void> {
      const viewAt = (index: number) => query(index, (client) => client.view())
      const history = mergeHistories([readStoredView(snapshot), ...(await Promise.all(seen.map(viewAt)))].map(historyOf))
      const { clusterId } = await viewAt(host)
      await query(host, (client) => client.store({ key: recoveryKey, record: { ...history, clusterId, timeMs } }))
    },
  }
}

async function credentials(path: string) {
  const nowMs = clock.now()
  const ca = await createCa('etcd-ca', { nowMs })
  const subject = { commonName: 'etcd', organizations: ['system:masters'], ipAddresses: ['127.0.0.1'] }
  const { cert, key } = await createLeaf(ca, { ...subject, usages: ['server', 'client'], nowMs })
  const tls = { ca: ca.cert, cert, key }
  for (const [ending, pem] of Object.entries(tls)) writeFileSync(`${path}.${ending}`, pem, { mode: 0o600 })
  return tls
}
