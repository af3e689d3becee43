/** Generates the workloads of a background that run on simulated nodes. */
import type { UnknownObject } from '../../../../src/api/object.js'
import type { Container, PodSpec, PodTemplateSpec } from '../../../../src/api/types/core-v1.js'
import type { Random } from '../../../../src/base/random.js'
import { between, namesOf, oneOf } from './draw.js'
import { placement } from './nodes.js'

export const configMap = (name: string, data: Record<string, string>): UnknownObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
})

export const service = (name: string, port: number, spec: object = {}): UnknownObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port }], ...spec },
})

/** Returns a workload of any kind. `spec` has additional fields. */
export function workload(kind: string, name: string, template: PodTemplateSpec, spec: object = {}): UnknownObject {
  const metadata = { name }
  if (!kind.endsWith('Job'))
    return { apiVersion: 'apps/v1', kind, metadata, spec: { selector: { matchLabels: { app: name } }, template, ...spec } }
  const job = { template: { ...template, spec: { restartPolicy: 'Never', ...template.spec } }, ...spec }
  return { apiVersion: 'batch/v1', kind, metadata, spec: kind === 'Job' ? job : { schedule: '17 3 * * 0', jobTemplate: { spec: job } } }
}

export interface Variation {
  /** The annotations that script the pod, without their prefix. */
  readonly script?: Readonly<Record<string, string>>
  readonly container?: Partial<Container>
  readonly spec?: Partial<PodSpec>
}

export function simulatedPod(random: Random, name: string, { script, container, spec }: Variation = {}): PodTemplateSpec {
  const annotations = Object.entries({ logs: logOf(random), ...script }).map(([key, value]) => [`sim.quorate.dev/${key}`, value])
  const image = `registry.example.com/apps/${name}:1.${between(random, 0, 30)}.0`
  const resources = { requests: { cpu: '10m', memory: '32Mi' }, limits: { memory: '64Mi' } }
  return {
    metadata: { labels: { app: name }, annotations: Object.fromEntries(annotations) },
    spec: { ...placement, containers: [{ name: 'main', image, resources, ...container }], ...spec },
  }
}

const formats: readonly ((level: string, text: string) => string)[] = [
  (level, msg) => JSON.stringify({ level, msg }),
  (level, text) => `level=${level} msg="${text}"`,
  (level, text) => `${level.toUpperCase()} [main] ${text}`,
]
const warnings = ['the option cache.size is deprecated', 'slow query took 1204 ms', 'client closed the connection']

function logOf(random: Random): string {
  const format = oneOf(random, formats)
  const line = (): string =>
    random.next() < 0.05
      ? format('warn', oneOf(random, warnings))
      : format('info', `processed ${between(random, 1, 900)} records, 0 failed`)
  return [format('info', 'started'), ...Array.from({ length: between(random, 4, 20) }, line)].join('\n')
}

/** Returns a Deployment and its ConfigMap. */
export function configuredDeployment(random: Random, name: string): UnknownObject[] {
  const template = simulatedPod(random, name, { container: { envFrom: [{ configMapRef: { name } }] } })
  return [configMap(name, { BATCH_SIZE: '50' }), workload('Deployment', name, template)]
}

/** Returns `count` workloads of several kinds for one namespace, with their Services and ConfigMaps. */
export function quietWorkloads(random: Random, count: number): UnknownObject[] {
  return namesOf(random, count).flatMap((name) => {
    const share = random.next()
    const as = (kind: string, spec?: object): UnknownObject => workload(kind, name, simulatedPod(random, name), spec)
    if (share < 0.45) return configuredDeployment(random, name)
    if (share < 0.65) return [service(name, 8080), as('Deployment', { replicas: between(random, 1, 2) })]
    if (share < 0.78) return [service(name, 7000, { clusterIP: 'None' }), as('StatefulSet', { serviceName: name })]
    if (share < 0.81) return [as('Deployment', { replicas: 0 })]
    return [as(share < 0.84 ? 'DaemonSet' : share < 0.92 ? 'Job' : 'CronJob')]
  })
}
