/** A workload with the proportions of upstream's load test: many Deployments in many namespaces, half of them with a Service. */
import type { Deployment } from '../src/api/types/apps-v1.js'
import type { Cluster } from './cluster.js'
import { sendConcurrently } from './load.js'
import { clock, secondsSince, until } from './processes.js'
import { deployment, limitMs } from './workload.js'

const podsPerNamespace = 3_000
/** A quarter of the pods are in big Deployments, a quarter in medium ones, and half in small ones. */
const sizes: readonly number[] = [...Array(3).fill(250), ...Array(25).fill(30), ...Array(300).fill(5)]
const creators = 8

export const firstNamespace = 'load-0'

/** Returns the seconds until all pods are Ready. */
export async function deployMany(cluster: Cluster, pods: number): Promise<number> {
  if (pods % podsPerNamespace !== 0) throw new Error(`PODS=${pods}: the value must be a multiple of ${podsPerNamespace}`)
  const namespaces = Array.from({ length: pods / podsPerNamespace }, (_, index) => `load-${index}`)
  const apps = namespaces.flatMap((namespace) => sizes.map((replicas, index) => ({ namespace, replicas, index })))
  const waiting = new Set(apps.map(({ namespace, index }) => `${namespace}/app-${index}`))
  let ended = false
  const close = cluster.watch<Deployment>(
    '/apis/apps/v1/deployments?watch=1&timeoutSeconds=86400',
    ({ metadata, spec, status }) => {
      if (status?.readyReplicas === spec?.replicas) waiting.delete(`${metadata.namespace}/${metadata.name}`)
    },
    () => {
      ended = true
    },
  )
  const startedAtMs = clock.monotonic()
  for (const name of namespaces) await cluster.request('POST', '/api/v1/namespaces', { metadata: { name } })
  await sendConcurrently(apps.length, creators, (i) => createApp(cluster, apps[i] as App))
  await until('the pods are Ready', limitMs, async () => waiting.size === 0 || ended, 200)
  close()
  if (waiting.size > 0) throw new Error(`the API server closed the watch early, while ${waiting.size} Deployments were not Ready`)
  return secondsSince(startedAtMs)
}

interface App {
  readonly namespace: string
  readonly replicas: number
  readonly index: number
}

async function createApp(cluster: Cluster, { namespace, replicas, index }: App): Promise<void> {
  const name = `app-${index}`
  if (index % 2 === 0) {
    const spec = { selector: { app: name }, ports: [{ port: 80 }] }
    await cluster.request('POST', `/api/v1/namespaces/${namespace}/services`, { metadata: { name }, spec })
  }
  await cluster.request('POST', `/apis/apps/v1/namespaces/${namespace}/deployments`, deployment(name, replicas))
}
