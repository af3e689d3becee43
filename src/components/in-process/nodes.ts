/** Simulates nodes in the process of an API server, for the test SDK and envtest. */
import { gitVersion, packageVersion, platformName } from '../../api/version.js'
import type { ServerAccess } from '../../apiserver/access.js'
import type { Connector } from '../../apiserver/rest/dispatch.js'
import type { ComponentDeps } from '../../base/component.js'
import type { LocalPorts } from '../../client/hosted.js'
import { type Fleet, type FleetOptions, startFleet } from '../../kubelet/fleet/fleet.js'
import type { FleetIdentity, FleetNode } from '../../kubelet/fleet/fleet-node.js'
import type { UsageSource } from '../../metrics-server/usage.js'
import type { KubeletApi } from './kubelet-api.js'
import { fleetUsage } from './usage.js'

export function numberedNodes(count: number): FleetNode[] {
  return Array.from({ length: count }, (_, at) => ({ name: `node-${at + 1}` }))
}

type Options = Omit<FleetOptions, 'version' | 'identity'> & Pick<FleetIdentity, 'ipFamilies'> & { readonly localPorts: LocalPorts }

export class InProcessNodes {
  readonly fleet: Fleet
  readonly #options: ComponentDeps & Pick<FleetOptions, 'client'>
  readonly #localPorts: LocalPorts
  #api: Promise<KubeletApi> | undefined

  constructor({ ipFamilies, localPorts, ...options }: Options) {
    this.#localPorts = localPorts
    this.#options = options
    const identity = { kubeletVersion: gitVersion, architecture: platformName.split('/')[1] ?? '', ipFamilies }
    this.fleet = startFleet({ ...options, version: packageVersion, identity })
  }

  /** Serves logs, exec and the like. Most tests need none of them, so the kubelets' server starts with the first such request. */
  async connect(access: ServerAccess, ...request: Parameters<Connector>): Promise<void> {
    this.#api ??= import('./kubelet-api.js').then(({ serveKubeletApi }) => serveKubeletApi(this.fleet, this.#localPorts, this.#options))
    return (await this.#api).connector(access)(...request)
  }

  /** Returns the current usage for the metrics API. */
  usage(namespace: string): UsageSource {
    return fleetUsage(this.fleet, namespace, this.#options.clock.now())
  }

  async stop(): Promise<void> {
    await this.fleet.stop()
    await (await this.#api)?.close()
  }
}
