/** Runs a control plane on the loopback address from separate binaries, with its files in a temporary directory. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { freePort } from '../../../src/base/testdata/free-ports.js'
import { createSigningKey } from '../../../src/pki/certificates.js'
import { binaryPath, type UpstreamBinary } from './binaries.js'

export const adminToken = 'admintoken'
const startLimitMs = 120_000

/** The kwok stages that make nodes and pods Ready without a delay, as Quorate's simulation does. */
const kwokStages = [
  'node/fast/node-initialize',
  'node/heartbeat-with-lease/node-heartbeat-with-lease',
  'pod/fast/pod-ready',
  'pod/fast/pod-complete',
  'pod/fast/pod-delete',
]

/** Returns the command line that runs a component, without its flags. */
export type CommandOf = (component: UpstreamBinary) => readonly [string, ...string[]]

interface Started {
  readonly component: UpstreamBinary
  readonly flags: readonly string[]
  readonly child: ChildProcess
  readonly logFile: string
}

const hasExited = ({ child }: Started): boolean => child.exitCode !== null || child.signalCode !== null

async function kill(processes: readonly Started[]): Promise<void> {
  const running = processes.filter((each) => !hasExited(each))
  for (const { child } of running) child.kill('SIGKILL')
  await Promise.all(running.map(({ child }) => once(child, 'exit')))
}

const loopbackUrls = (scheme: string, count: number): Promise<string[]> =>
  Promise.all(Array.from({ length: count }, async () => `${scheme}://127.0.0.1:${await freePort()}`))

/** Returns the text of the administrator's kubeconfig for an API server. */
export function adminKubeconfig(server: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'admin',
    contexts: [{ name: 'admin', context: { cluster: 'local', user: 'admin' } }],
    clusters: [{ name: 'local', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'admin', user: { token: adminToken } }],
  })
}

export class ControlPlane {
  /** The URLs of the API servers. Their certificates are self-signed. */
  urls: readonly string[] = []
  readonly #directory = mkdtempSync(join(tmpdir(), 'quorate-control-plane-'))
  readonly #processes = new Set<Started>()
  #startCount = 0
  readonly #commandOf: CommandOf

  constructor(commandOf: CommandOf = (component) => [binaryPath(component)]) {
    this.#commandOf = commandOf
  }

  /** Returns the process IDs of one component, or of all components. */
  pids(component?: UpstreamBinary): number[] {
    return this.#processesOf(component).flatMap(({ child }) => child.pid ?? [])
  }

  /** Writes the keys and tokens. It is a step of its own, so that benchmarks do not time it. */
  async prepare(): Promise<void> {
    const { key, publicKey } = await createSigningKey()
    this.#write('sa.key', key)
    this.#write('sa.pub', publicKey)
    this.#write('tokens.csv', `${adminToken},admin,admin-uid,"system:masters"\n`)
  }

  /** Starts `count` etcd members and API servers. Resolves when the first API server is ready. */
  async startApi(count: number, serviceRanges = '10.96.0.0/12'): Promise<void> {
    const clients = await loopbackUrls('http', count)
    const peers = await loopbackUrls('http', count)
    const members = peers.map((peer, index) => `member-${index}=${peer}`).join(',')
    for (const [index, client] of clients.entries()) {
      // A single member does not need these flags, and Quorate's embedded store does not have them.
      const clustering = count > 1 ? [`--initial-advertise-peer-urls=${peers[index]}`, `--initial-cluster=${members}`] : []
      this.#start('etcd', [
        `--name=member-${index}`,
        `--data-dir=etcd-${index}`,
        `--listen-client-urls=${client}`,
        `--advertise-client-urls=${client}`,
        `--listen-peer-urls=${peers[index]}`,
        ...clustering,
      ])
    }
    this.urls = await loopbackUrls('https', count)
    for (const [index, url] of this.urls.entries()) {
      this.#start('kube-apiserver', [
        `--etcd-servers=${clients.join(',')}`,
        `--secure-port=${new URL(url).port}`,
        '--bind-address=127.0.0.1',
        `--cert-dir=certs-${index}`,
        '--token-auth-file=tokens.csv',
        '--authorization-mode=Node,RBAC',
        `--service-cluster-ip-range=${serviceRanges}`,
        '--service-account-issuer=https://kubernetes.default.svc',
        '--service-account-key-file=sa.pub',
        '--service-account-signing-key-file=sa.key',
        // Kubernetes cannot publish a loopback address as the endpoint of the kubernetes Service.
        '--endpoint-reconciler-type=none',
      ])
    }
    await this.#untilReady()
  }

  /** Kills the API servers and starts them again at the same URLs. Resolves when the first one is ready. */
  async restartApi(): Promise<void> {
    const servers = this.#processesOf('kube-apiserver')
    await kill(servers)
    for (const server of servers) {
      this.#processes.delete(server)
      this.#start(server.component, server.flags)
    }
    await this.#untilReady()
  }

  /**
   * Starts a controller manager and a scheduler for each API server, and kwok for the nodes. Their rate limits are lifted.
   * `kwokSource` is the directory of kwok's Go module. The caller looks it up, so that benchmarks do not time the go command.
   */
  startControllers(kwokSource: string): void {
    const unlimited = ['--kube-api-qps=5000', '--kube-api-burst=10000', '--secure-port=0']
    // Under load, kwok renews node leases late. The node controller would mark the pods as not Ready, which kwok never reverses.
    const gracePeriod = '--node-monitor-grace-period=1h'
    for (const [index, server] of this.urls.entries()) {
      this.#write(`kubeconfig-${index}`, adminKubeconfig(server))
      const flags = [`--kubeconfig=kubeconfig-${index}`, ...unlimited]
      this.#start('kube-controller-manager', [...flags, gracePeriod, '--service-account-private-key-file=sa.key'])
      this.#start('kube-scheduler', flags)
    }
    this.#start('kwok', [
      '--kubeconfig=kubeconfig-0',
      '--manage-all-nodes=true',
      '--node-lease-duration-seconds=40',
      '--cidr=10.128.0.0/9',
      ...kwokStages.map((stage) => `--config=${join(kwokSource, 'kustomize/stage', `${stage}.yaml`)}`),
    ])
  }

  /** Sends a GET request to the first API server and returns the body. Rejects unless the status is 200. */
  get(path: string, accept = 'application/json'): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { rejectUnauthorized: false, headers: { accept, authorization: `Bearer ${adminToken}` } }
      const request = get(`${this.urls[0]}${path}`, options, (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.once('end', () => {
          if (response.statusCode === 200) resolve(Buffer.concat(chunks).toString())
          else reject(new Error(`GET ${path} returned ${response.statusCode}`))
        })
      })
      request.once('error', reject)
    })
  }

  /** Throws if a process has exited. The error has the end of its log. */
  checkRunning(): void {
    const exited = this.#processesOf().find(hasExited)
    if (exited) throw new Error(`${exited.component} exited:\n${readFileSync(exited.logFile, 'utf8').slice(-2000)}`)
  }

  async close(): Promise<void> {
    await kill(this.#processesOf())
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #write(name: string, content: string): void {
    writeFileSync(join(this.#directory, name), content, { mode: 0o600 })
  }

  #processesOf(component?: UpstreamBinary): Started[] {
    return [...this.#processes].filter((each) => component === undefined || each.component === component)
  }

  #start(component: UpstreamBinary, flags: readonly string[]): void {
    const [binary, ...args] = this.#commandOf(component)
    const logFile = join(this.#directory, `${component}-${this.#startCount++}.log`)
    const log = openSync(logFile, 'w', 0o600)
    const child = spawn(binary, [...args, ...flags], { cwd: this.#directory, stdio: ['ignore', log, log] })
    this.#processes.add({ component, flags, child, logFile })
    closeSync(log)
  }

  async #untilReady(): Promise<void> {
    const deadline = performance.now() + startLimitMs
    while (performance.now() < deadline) {
      this.checkRunning()
      if (await this.get('/readyz').catch(() => undefined)) return
      await setTimeout(50)
    }
    throw new Error(`the API server was not ready within ${startLimitMs / 1000} seconds`)
  }
}
