/** Holds the healthy objects of one namespace, makes innocent changes to them, and verifies them without the doctor. */
import type { UnknownObject } from '../../../../src/api/object.js'
import { poll } from '../../../../src/base/poll.js'
import type { Random } from '../../../../src/base/random.js'
import { resources } from '../../../../src/client/resources.js'
import type { Request } from '../application.js'
import { clock, type Lab } from '../lab.js'
import { symptomOf } from '../symptoms.js'
import { between, oneOf } from './draw.js'

export class Tenant {
  /** The objects that must be healthy. */
  readonly objects: UnknownObject[] = []

  constructor(
    readonly lab: Lab,
    readonly namespace: string,
    readonly requests: readonly Request[] = [],
  ) {}

  /** Returns the stored object. Unlike `add`, it does not require the object to be healthy. */
  apply(object: UnknownObject): Promise<UnknownObject> {
    const [client, namespace] = this.lab.locate(object, this.namespace)
    return client.patch(namespace, object.metadata.name ?? '', { type: 'apply', body: object }, { fieldManager: 'kubectl' })
  }

  async add(objects: readonly UnknownObject[]): Promise<void> {
    for (const object of objects) await this.apply(object)
    this.objects.push(...objects)
  }

  /** Makes one innocent change to a Deployment or its ConfigMap. */
  async change(random: Random): Promise<void> {
    const target = oneOf(
      random,
      this.objects.filter(({ kind }) => kind === 'Deployment'),
    )
    const name = target.metadata.name ?? ''
    const inContainer = (fields: object) => ({ template: { spec: { containers: [{ name: 'main', ...fields }] } } })
    const restart = { template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() } } } }
    const hasSettings = this.objects.some(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === name)
    const spec = oneOf<object>(random, [
      restart,
      inContainer({ env: [{ name: 'RELEASE', value: random.suffix(7) }] }),
      inContainer({ resources: { limits: { memory: `${between(random, 96, 160)}Mi` } } }),
      // Only simulated Deployments have settings, and any image exists for them.
      hasSettings ? inContainer({ image: `registry.example.com/apps/${name}:2.${between(random, 0, 30)}.1` }) : { replicas: 2 },
    ])
    const patch = (resource: 'configMaps' | 'deployments', body: object) =>
      this.lab.client
        .resource<UnknownObject>(resources[resource])
        .patch(this.namespace, name, { type: 'strategic', body }, { fieldManager: 'kubectl-patch' })
    if (hasSettings && spec === restart) await patch('configMaps', { data: { BATCH_SIZE: `${between(random, 60, 500)}` } })
    await patch('deployments', { spec })
  }

  /** Waits until all rollouts and Jobs are complete and the requests succeed. */
  verify(): Promise<void> {
    return this.waitUntilNo(() => symptomOf(this))
  }

  /** Waits until the log of one of a workload's pods matches. */
  waitForLog(app: string, pattern: RegExp): Promise<void> {
    const {
      lab: { client },
      namespace,
    } = this
    return this.waitUntilNo(async () => {
      const { items } = await client.resource(resources.pods).list({ namespace, labelSelector: `app=${app}` })
      const { status, body } = await client.raw({
        method: 'GET',
        path: `/api/v1/namespaces/${namespace}/pods/${items[0]?.metadata.name}/log`,
      })
      return status === 200 && pattern.test(Buffer.from(body).toString()) ? undefined : `the log of ${app} does not match ${pattern}`
    })
  }

  /** Throws if `problemOf` still returns a problem after three minutes. */
  async waitUntilNo(problemOf: () => Promise<string | undefined>): Promise<void> {
    const problem = await poll({ clock, timeoutMs: 180_000, intervalMs: 500 }, problemOf, (each) => !each)
    if (problem) throw new Error(`the background in ${this.namespace} is not as intended: ${problem}`)
  }
}
