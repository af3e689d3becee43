/** Generates clusters whose workloads mix the features that a forecast settles with those that it must leave in doubt. */
import type { UnknownObject } from '../../api/object.js'
import type { Container } from '../../api/types/core-v1.js'
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import { type Random, seededRandom } from '../../base/random.js'
import type { ScenarioRequest } from '../scenarios.js'
import { type AppOptions, apart, app, attachingDriver, budget, disk, highPriority, mounting, node, podQuota, servedWebhook, spread } from './clusters.js'

export interface RandomCluster {
  readonly manifests: UnknownObject[]
  readonly request: ScenarioRequest & { readonly needs: string[] }
}

const zones = ['a', 'b', 'c']

function oneOf<T>(random: Random, choices: readonly T[]): T {
  return choices[Math.floor(random.next() * choices.length)] as T
}

function randomWorkload(random: Random, name: string, cpus: readonly string[]): UnknownObject[] {
  const kind = oneOf(random, ['Deployment', 'Deployment', 'Deployment', 'Deployment', 'StatefulSet', 'StatefulSet', 'DaemonSet', 'Pod'])
  const replicas = oneOf(random, [1, 2, 2, 3, 3, 4, 5])
  const hasDisk = replicas === 1 && kind !== 'DaemonSet' && random.next() < 0.5
  const placement = oneOf<AppOptions>(random, [
    ...Array<AppOptions>(8).fill({}),
    spread(name),
    spread(name, { nodeTaintsPolicy: 'Honor' }),
    spread(name, { topologyKey: hostnameLabel, nodeTaintsPolicy: 'Honor' }),
    apart(name, hostnameLabel),
    apart(name, zoneLabel),
    apart('app-0', hostnameLabel),
    { zone: 'a' },
    { nodeSelector: { [zoneLabel]: 'b' } },
    { priorityClassName: 'high' },
    { tolerations: [{ key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 20 }] },
  ])
  const container: Container = {
    name,
    image: name,
    resources: { requests: { cpu: kind === 'DaemonSet' ? '10m' : oneOf(random, cpus) } },
    readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: oneOf(random, [0, 0, 0, 30, 70, 130, 500]) },
    lifecycle: oneOf(random, [undefined, undefined, undefined, { preStop: { sleep: { seconds: 12 } } }]),
  }
  const limit = oneOf(random, [undefined, undefined, { maxUnavailable: 1 }, { maxUnavailable: 1 }, { maxUnavailable: 2 }, { minAvailable: 1 }])
  return [
    app(name, { kind, replicas, containers: [container], ...placement, ...(hasDisk ? mounting(name) : {}) }),
    ...(hasDisk ? disk(name, oneOf(random, zones)) : []),
    ...(limit && kind !== 'DaemonSet' ? [budget(name, limit)] : []),
  ]
}

/** The seed selects the kinds, so that the first few clusters have both. */
function randomAdmission(seed: number, names: readonly string[]): UnknownObject[] {
  const random = seededRandom(seed)
  const webhook = seed % 2 === 0 ? servedWebhook(oneOf(random, names)) : []
  return seed % 3 === 0 ? [...webhook, podQuota(oneOf(random, ['25', '35', '200']))] : webhook
}

export function randomCluster(seed: number): RandomCluster {
  const random = seededRandom(seed)
  const nodes = Array.from({ length: oneOf(random, [3, 4, 6, 6, 9]) }, (_, at) => node(`${zones[at % 3]}${at}`))
  const cpus = oneOf(random, [['10m'], ['10m', '100m', '250m'], ['100m', '250m', '500m'], ['250m', '500m', '1']])
  const names = Array.from({ length: 10 }, (_, at) => `app-${at}`)
  const provider = oneOf(random, ['gke', 'eks', 'aks', 'karpenter', 'kubeadm', 'openshift'])
  return {
    manifests: [...nodes, highPriority, attachingDriver, ...names.flatMap((name) => randomWorkload(random, name, cpus)), ...randomAdmission(seed, names)],
    request: {
      lose: [`zone=${oneOf(random, zones)}`, 'node=a0'],
      drain: ['all'],
      upgrade: ['all'],
      provider,
      maxUnavailable: oneOf(random, [undefined, undefined, '2']),
      needs: [`${oneOf(random, names)}=2`],
    },
  }
}
