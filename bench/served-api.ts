/** One API server with its store in a process of its own, on a disk; and the pods that benchmarks give it: some 5 KB as stored. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../src/base/testdata/free-ports.js'
import { createSigningKey } from '../src/pki/certificates.js'
import { Caller } from './http2-caller.js'
import { end, start, startProgram, until } from './processes.js'

export const namespace = '/api/v1/namespaces/bench'
export const adminToken = 'admintoken'

export interface ServedApi {
  readonly url: string
  readonly pid: number
  /** As an administrator. */
  readonly caller: Caller
  readonly readyMs: number
  /** Another API server on the same store; this one ends. */
  restart(): Promise<ServedApi>
}

export interface Served {
  /** Of our API server. */
  readonly nodeFlags?: readonly string[]
  /** A directory with upstream's `kube-apiserver` and `etcd`, which then serve in place of ours. */
  readonly assets?: string
}

/** The namespace `bench` and its service account are there. */
export async function withServedApi(work: (api: ServedApi) => Promise<void>, { nodeFlags = [], assets }: Served = {}): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-bench-api-'))
  const { key, publicKey } = await createSigningKey()
  writeFileSync(join(dir, 'sa.key'), key, { mode: 0o600 })
  writeFileSync(join(dir, 'sa.pub'), publicKey)
  writeFileSync(join(dir, 'tokens.csv'), `${adminToken},admin,admin-uid,"system:masters"\n`, { mode: 0o600 })
  const storeUrl = assets ? `http://127.0.0.1:${await freePort()}` : `unix://${join(dir, 'store.sock')}`
  const storeFlags = [`--data-dir=${join(dir, 'store')}`, `--listen-client-urls=${storeUrl}`]
  const store = assets
    ? startProgram(join(assets, 'etcd'), [
        ...storeFlags,
        `--advertise-client-urls=${storeUrl}`,
        `--listen-peer-urls=http://127.0.0.1:${await freePort()}`,
        '--log-level=error',
      ])
    : start(['etcd', ...storeFlags])
  let stop = () => Promise.resolve()
  const serve = async (): Promise<ServedApi> => {
    await stop()
    const port = await freePort()
    const url = `https://127.0.0.1:${port}`
    const flags = [
      `--etcd-servers=${storeUrl}`,
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
      `--cert-dir=${dir}`,
      `--token-auth-file=${join(dir, 'tokens.csv')}`,
      '--authorization-mode=Node,RBAC',
      '--service-cluster-ip-range=10.96.0.0/12',
      '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
      `--service-account-key-file=${join(dir, 'sa.pub')}`,
      `--service-account-signing-key-file=${join(dir, 'sa.key')}`,
    ]
    const server = assets ? startProgram(join(assets, 'kube-apiserver'), flags) : start(['kube-apiserver', ...flags], nodeFlags)
    stop = () => end(server)
    const readyMs = await readyAfterMs(url)
    const caller = new Caller(url, adminToken)
    stop = () => {
      caller.close()
      return end(server)
    }
    return { url, pid: server.pid as number, caller, readyMs, restart: serve }
  }
  try {
    const api = await serve()
    const json = (kind: string, name: string) => JSON.stringify({ apiVersion: 'v1', kind, metadata: { name } })
    await api.caller.request('POST', '/api/v1/namespaces', json('Namespace', 'bench'))
    await api.caller.request('POST', `${namespace}/serviceaccounts`, json('ServiceAccount', 'default'))
    await work(api)
  } finally {
    await stop()
    await end(store)
    rmSync(dir, { recursive: true, force: true })
  }
}

function readyAfterMs(url: string): Promise<number> {
  return until('the API server is ready', 20_000, async () => {
    const probe = new Caller(url, adminToken, 1)
    try {
      return (await probe.request('GET', '/readyz')).status === 200
    } finally {
      probe.close()
    }
  })
}

/** `tick`: an annotation that a write may change. `settings`: so many variables, of which 12 make 5 KB and 2 make 3 KB. */
export function pod(i: number, tick?: string, settings = 12): string {
  const env = Array.from({ length: settings }, (_, k) => ({ name: `SETTING_${k}`, value: `value-of-setting-${k}-for-pod-${i}` }))
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `pod-${i}`,
      labels: { app: 'bench', shard: `s${i % 20}` },
      annotations: { 'example.com/note': 'n'.repeat(300), ...(tick === undefined ? {} : { 'example.com/tick': tick }) },
    },
    spec: {
      nodeName: `node-${i % 100}`,
      containers: [
        {
          name: 'main',
          image: 'registry.example.com/team/app:v1.2.3',
          env,
          ports: [{ containerPort: 8080, name: 'http' }],
          resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
          readinessProbe: { httpGet: { path: '/readyz', port: 'http' } },
        },
      ],
    },
  })
}
