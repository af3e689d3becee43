import type { Event, Pod } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { Metrics } from '../../base/metrics.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { type Kubelet, type KubeletOptions, startKubelet } from '../kubelet.js'
import { KubeletMetrics } from '../metrics/kubelet-metrics.js'
import type { SimRuntime, SimRuntimeOptions } from '../runtimes/sim/sim-runtime.js'

type More = Pick<KubeletOptions, 'claims' | 'simulation'>

/** A kubelet of simulated containers on node "n1" (2 CPUs, 2 GiB), with an API server, on a virtual clock. */
export class SimKubelet<R extends SimRuntime = SimRuntime> {
  readonly clock: VirtualClock
  readonly api: TestApiServer
  readonly runtime: R
  readonly #more: More
  /** The metrics of the current kubelet instance. */
  metrics = new Metrics()
  #kubelet: Kubelet

  private constructor(clock: VirtualClock, api: TestApiServer, runtime: R, more: More) {
    this.clock = clock
    this.api = api
    this.runtime = runtime
    this.#more = more
    this.#kubelet = this.#start()
  }

  static async start<R extends SimRuntime = SimRuntime>(make: (options: SimRuntimeOptions) => R, more: More = {}): Promise<SimKubelet<R>> {
    const clock = new VirtualClock()
    const made = new SimKubelet(clock, await testApiServer(clock), make({ clock, version: '0' }), more)
    await made.turns()
    await made.api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    return made
  }

  #start(): Kubelet {
    const { clock, runtime } = this
    this.metrics = new Metrics()
    return startKubelet({
      clock, random: seededRandom(1), logger: silentLogger, client: this.api.client, runtime,
      ...this.#more,
      metrics: new KubeletMetrics(this.metrics, clock),
      node: {
        name: 'n1', ips: ['192.0.2.1'], capacity: { cpu: '2', memory: '2Gi', pods: '110' },
        info: {
          architecture: 'amd64', bootID: '', containerRuntimeVersion: 'sim://0', kernelVersion: '', kubeProxyVersion: '',
          kubeletVersion: 'v1', machineID: '', operatingSystem: 'linux', osImage: '', systemUUID: '',
        },
      },
    })
  }

  /** Stops the kubelet, runs `meanwhile`, and starts a new kubelet on the same runtime. */
  async restart(meanwhile: () => Promise<void>): Promise<void> {
    await this.#kubelet.stop()
    await meanwhile()
    this.#kubelet = this.#start()
  }

  async stop(): Promise<void> {
    await this.#kubelet.stop()
    await this.api.stop()
  }

  async turns(ms = 0): Promise<void> {
    for (let turn = 0; turn < 60; turn++) {
      await new Promise<void>((resolve) => setImmediate(resolve))
      await this.clock.advance(turn === 0 ? ms : 0)
    }
  }

  get workers(): Kubelet['workers'] {
    return this.#kubelet.workers
  }

  get pods() {
    return this.api.client.resource<Pod>(resources.pods)
  }

  get(name: string): Promise<Pod> {
    return this.pods.get('default', name)
  }

  async run(name: string, spec: Partial<NonNullable<Pod['spec']>>, annotations: Record<string, string> = {}): Promise<void> {
    await this.pods.create({
      metadata: { name, namespace: 'default', annotations },
      spec: { nodeName: 'n1', automountServiceAccountToken: false, terminationGracePeriodSeconds: 1, containers: [], ...spec },
    })
    await this.turns(5_000)
  }

  async eventsOf(name: string): Promise<Event[]> {
    const { items } = await this.api.client.resource<Event>(resources.events).list({ namespace: 'default' })
    return items.filter(({ involvedObject }) => involvedObject.name === name)
  }
}
