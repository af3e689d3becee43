/** Compares a cluster of `quorate up` with the upstream control plane, whose nodes kwok simulates. */
import type { ClientHttp2Session } from 'node:http2'
import { sourceDirectory } from '../test/support/kubernetes/binaries.js'
import { adminToken, type CommandOf, ControlPlane } from '../test/support/kubernetes/control-plane.js'
import { Cluster, withCluster } from './cluster.js'
import { upstreamCommands } from './commands.js'
import { compareBuilds } from './comparison.js'
import { connectWithClientGoWindows } from './http2-windows.js'
import { clock, command } from './processes.js'
import type { Figures, Rows } from './report.js'
import { UpCluster } from './up-cluster.js'

class UpstreamCluster extends Cluster {
  protected override readonly headers = { authorization: `Bearer ${adminToken}` }
  readonly #plane: ControlPlane

  constructor(commandOf: CommandOf) {
    super()
    this.#plane = new ControlPlane(commandOf)
  }

  async start(controlPlanes: number): Promise<number> {
    const kwokSource = await sourceDirectory('sigs.k8s.io/kwok')
    await this.#plane.prepare()
    const startedAtMs = clock.monotonic()
    await this.#plane.startApi(controlPlanes)
    this.#plane.startControllers(kwokSource)
    return startedAtMs
  }

  async pids(): Promise<number[]> {
    this.#plane.checkRunning()
    return this.#plane.pids()
  }

  protected connect(): ClientHttp2Session {
    return connectWithClientGoWindows(this.#plane.urls[0] as string, { rejectUnauthorized: false })
  }

  /** Also throws if a component had exited, because its log explains a failed round and a round without it is not valid. */
  protected async destroy(): Promise<void> {
    try {
      this.#plane.checkRunning()
    } finally {
      await this.#plane.close()
    }
  }
}

/** Each round passes `work` a new cluster that has not started yet. `upFlags` are additional flags for `quorate up`. */
export function compareClusters<Key extends string>(
  rows: Rows<Key>,
  work: (cluster: Cluster, isThisBuild: boolean) => Promise<Figures<Key>>,
  upFlags: readonly string[] = [],
): Promise<void> {
  const upstream = upstreamCommands(['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kwok'])
  return compareBuilds(
    rows,
    (entry) => withCluster(new UpCluster('bench', entry, upFlags), (cluster) => work(cluster, entry === command)),
    upstream && (() => withCluster(new UpstreamCluster(upstream), (cluster) => work(cluster, false))),
  )
}
