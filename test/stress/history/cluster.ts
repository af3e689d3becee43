/** Three API servers and their store as processes, with a proxy on every connection between them. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '../../../src/base/logger.js'
import { realClock } from '../../../src/base/real-clock.js'
import { freePorts } from '../../../src/base/testdata/free-ports.js'
import { TcpProxy } from '../../../src/base/testdata/tcp-proxy.js'
import { createCa, createLeaf } from '../../../src/pki/certificates.js'
import { openEtcdStore } from '../../../src/storage/etcd/etcd.js'
import { MemberClient } from '../../../src/storage/etcd/member-client.js'
import type { Store } from '../../../src/storage/store.js'
import { Api } from './api.js'
import { serverCount } from './check.js'
import { waitUntil } from './wait.js'

export type StoreKind = 'embedded' | 'etcd'

/** A process that can be killed and started again. Its output goes to one log file. */
export class Process {
  readonly #argv: readonly string[]
  readonly #logFile: string
  #child: ChildProcess | undefined

  constructor(argv: readonly string[], logFile: string) {
    this.#argv = argv
    this.#logFile = logFile
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  start(): void {
    const [program = '', ...args] = this.#argv
    const log = openSync(this.#logFile, 'a', 0o600)
    const child = spawn(program, args, { stdio: ['ignore', log, log] })
    closeSync(log)
    const kill = () => child.kill('SIGKILL')
    process.setMaxListeners(process.getMaxListeners() + 1).once('exit', kill)
    child.once('exit', () => process.off('exit', kill).setMaxListeners(process.getMaxListeners() - 1))
    this.#child = child
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal)
  }

  async kill(): Promise<void> {
    if (!this.#child || !this.isRunning) return
    this.signal('SIGKILL')
    await once(this.#child, 'exit')
  }
}

export interface Member {
  readonly process: Process
  readonly port: number
  /** Carries the traffic from the other etcd members. The embedded store has no peers. */
  readonly peerProxy?: TcpProxy
}

export interface Server {
  readonly process: Process
  readonly api: Api
  /** One proxy for each member of the store. */
  readonly proxies: readonly TcpProxy[]
}

export interface ClusterOptions {
  readonly store: StoreKind
  /** The path of the bin/quorate.js under test. */
  readonly command: string
  /** For data and logs. */
  readonly dir: string
}

const urlOf = (port: number): string => `http://127.0.0.1:${port}`

export class Cluster {
  readonly members: Member[] = []
  readonly servers: Server[] = []
  readonly #options: ClusterOptions
  #store: Store | undefined

  constructor(options: ClusterOptions) {
    this.#options = options
  }

  /** A connection to the store that passes no proxy and no API server. */
  get store(): Store {
    const endpoints = this.members.map(({ port }) => urlOf(port))
    return (this.#store ??= openEtcdStore({ endpoints, clock: realClock(), logger: silentLogger }))
  }

  async start(): Promise<void> {
    const ports = await freePorts(serverCount + 6)
    const apiPorts = ports.splice(0, serverCount)
    if (this.#options.store === 'etcd') await this.#addEtcd(ports)
    else this.#addEmbedded(ports[0] as number)
    for (const member of this.members) member.process.start()
    await waitUntil('the store responds', async () => (await this.store.revision()) > 0)
    await this.#addServers(apiPorts)
    for (const server of this.servers) server.process.start()
    for (const { api } of this.servers)
      await waitUntil('the API servers respond', async () => (await api.send('GET', '/api/v1/namespaces/default')).status === 200)
  }

  /** Returns the leader of etcd, or the one process of the embedded store. */
  async leader(): Promise<Member> {
    let leader = this.members.length === 1 ? this.members[0] : undefined
    await waitUntil('etcd has a leader', async () => {
      for (const member of this.members) if (!leader && (await isLeader(member))) leader = member
      return leader !== undefined
    })
    return leader as Member
  }

  async stop(): Promise<void> {
    await this.#store?.close()
    await Promise.all([...this.servers, ...this.members].map((each) => each.process.kill()))
    for (const { api } of this.servers) api.close()
    const proxies = [...this.servers.flatMap((server) => server.proxies), ...this.members.flatMap(({ peerProxy }) => peerProxy ?? [])]
    await Promise.all(proxies.map((proxy) => proxy.close()))
  }

  #addEmbedded(port: number): void {
    const { command, dir } = this.#options
    const flags = [`--data-dir=${join(dir, 'store')}`, `--listen-client-urls=${urlOf(port)}`, '--auto-compaction-retention=0']
    this.members.push({ port, process: new Process([process.execPath, command, 'etcd', ...flags], join(dir, 'store.log')) })
  }

  async #addEtcd(ports: readonly number[]): Promise<void> {
    const { dir } = this.#options
    const peerPorts = ports.slice(3)
    const peerProxies = await Promise.all(peerPorts.map((port) => TcpProxy.start(port)))
    for (const [i, peerProxy] of peerProxies.entries()) {
      const port = ports[i] as number
      const argv = [
        'etcd',
        `--name=etcd-${i}`,
        `--data-dir=${join(dir, `etcd-${i}`)}`,
        `--initial-cluster=${peerProxies.map(({ url }, at) => `etcd-${at}=${url}`).join(',')}`,
        `--listen-client-urls=${urlOf(port)}`,
        `--advertise-client-urls=${urlOf(port)}`,
        `--listen-peer-urls=${urlOf(peerPorts[i] as number)}`,
        `--initial-advertise-peer-urls=${peerProxy.url}`,
        // Bounds the memory of a member and the time that it takes to restart.
        '--snapshot-count=10000',
      ]
      this.members.push({ port, peerProxy, process: new Process(argv, join(dir, `etcd-${i}.log`)) })
    }
  }

  async #addServers(ports: readonly number[]): Promise<void> {
    const { command, dir } = this.#options
    const file = (name: string, text: string) => {
      writeFileSync(join(dir, name), text, { mode: 0o600 })
      return join(dir, name)
    }
    const nowMs = Date.now()
    const ca = await createCa('history', { nowMs })
    const serving = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
    const token = randomUUID()
    const flags = [
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--etcd-compaction-interval=0',
      `--tls-cert-file=${file('server.crt', serving.cert)}`,
      `--tls-private-key-file=${file('server.key', serving.key)}`,
      `--token-auth-file=${file('tokens.csv', `${token},admin,admin,system:masters\n`)}`,
    ]
    for (const [i, port] of ports.entries()) {
      const proxies = await Promise.all(this.members.map((member) => TcpProxy.start(member.port)))
      // Each API server prefers another member.
      const urls = proxies.map((_, at) => proxies[(at + i) % proxies.length]?.url)
      const argv = [process.execPath, command, 'kube-apiserver', ...flags, `--secure-port=${port}`, `--etcd-servers=${urls.join(',')}`]
      this.servers.push({ proxies, api: new Api(port, token, ca.cert), process: new Process(argv, join(dir, `apiserver-${i}.log`)) })
    }
  }
}

async function isLeader({ port }: Member): Promise<boolean> {
  const client = new MemberClient({ url: urlOf(port), clock: realClock() })
  try {
    const { leaderId, memberId } = await client.status()
    return leaderId === memberId
  } finally {
    client.close()
  }
}
