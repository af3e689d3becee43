/** Builds the objects of the fictional shop in which the drills take place. */
import { type KubeObject, parseApiVersion } from '../api/object.js'
import { builtinKind } from '../api/registry.js'
import type { Deployment } from '../api/types/apps-v1.js'
import type { Container, PodSpec, Service } from '../api/types/core-v1.js'
import { assert } from '../base/errors.js'
import { demoImage } from '../manifests/images.js'
import type { DrillContext } from './drill.js'
import { replicasMissing, until } from './checks.js'

/** The registry of the shop's images. It does not exist, but simulated workers can pull from it. */
const registry = 'registry.example.com/shop'
const defaultReplicas = 2

export interface App {
  readonly name: string
  readonly replicas?: number
  readonly container?: Partial<Container>
  readonly pod?: Partial<PodSpec>
  /** Scripts the containers on simulated workers. The keys are those of the sim.quorate.dev/ annotations. */
  readonly simulate?: Readonly<Record<string, string>>
}

export function app({ name, replicas = defaultReplicas, container = {}, pod = {}, simulate = {} }: App): Deployment {
  const script = Object.entries(simulate).map(([key, value]) => [`sim.quorate.dev/${key}`, value])
  const labels = { app: name }
  const main = { name, image: `${registry}/${name}:1.8.2`, ...container }
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels, ...(script.length > 0 ? { annotations: Object.fromEntries(script) } : {}) },
        spec: { containers: [main], ...pod },
      },
    },
  }
}

export function service(name: string, selector: Record<string, string>, targetPort: number): Service {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector, ports: [{ port: 80, targetPort }] } }
}

/** Creates the objects in order. Namespaced objects go into the drill's namespace. */
export async function create({ client, namespace, cluster }: DrillContext, ...objects: readonly KubeObject[]): Promise<void> {
  for (const object of cluster.capabilities.simulatedWorkers ? objects : objects.map(withDemoImage)) {
    const { apiVersion = '', kind = '' } = object
    const of = builtinKind({ ...parseApiVersion(apiVersion), kind })
    assert(of, `${apiVersion} ${kind} is not built in`)
    const metadata = of.namespaced ? { ...object.metadata, namespace } : object.metadata
    await client.resource(of).create({ ...object, metadata })
  }
}

/** Creates a Deployment, and waits until its replicas are available. */
export async function createRunning(context: DrillContext, wanted: App): Promise<void> {
  const { name, replicas = defaultReplicas } = wanted
  await create(context, app(wanted))
  await until(context, `start the Deployment ${name}`, async () => (await replicasMissing(context, name, replicas)).length === 0)
}

/** Replaces the shop's images with the one that every host of a lab has. */
function withDemoImage(object: KubeObject): KubeObject {
  return JSON.parse(JSON.stringify(object), (key, value) => (key === 'image' && `${value}`.startsWith(registry) ? demoImage : value))
}
