/** The flags of kube-apiserver that exist for tests: fault injection, and the components that `quorate envtest` adds. */
import { ipFamilyOf, kindPodCidrs } from '../../api/ip-families.js'
import type { ApiServer, ApiServerOptions } from '../../apiserver/server.js'
import type { ComponentDeps } from '../../base/component.js'
import type { Client } from '../../client/client.js'
import { informerFactory } from '../../client/informers/informers.js'
import { restClient } from '../../client/rest-client.js'
import { selectControllers } from '../../controllers/names.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import { namespacedSysctls } from '../../kubelet/pods/sysctls.js'
import type { InProcessNodes } from '../in-process/nodes.js'
import type { End } from './server-options.js'
import { simulatedNodesMax } from '../../component-base/flags/own-flags.js'

/** Clusters on real hosts listen on other addresses, so these features cannot be enabled there, not even through `extraArgs`. */
export function checkTestFlags(flags: Flags): void {
  const [controllers, nodes] = [flags.list('in-process-controllers'), flags.int('simulated-nodes')]
  const used = {
    'enable-fault-injection': flags.bool('enable-fault-injection'),
    'in-process-controllers': controllers.length,
    'simulated-nodes': nodes,
  }
  const [name] = Object.entries(used).find(([, value]) => value) ?? []
  if (name && !/^(127\.|::1$)/.test(flags.string('bind-address')))
    throw new FlagError(`--${name} is only for tests, and needs a loopback --bind-address`, `Remove --${name}.`)
  const [unknown] = selectControllers(controllers).unknown
  if (unknown !== undefined)
    throw new FlagError(
      `--in-process-controllers: there is no controller named ${JSON.stringify(unknown)}`,
      "Use the names of kube-controller-manager's --controllers flag.",
    )
  if (nodes < 0 || nodes > simulatedNodesMax) throw new FlagError(`--simulated-nodes must be from 0 to ${simulatedNodesMax}`)
  const ports = flags.list('allow-local-ports')
  if (ports.length > 0 && nodes === 0)
    throw new FlagError('--allow-local-ports needs --simulated-nodes', 'For a cluster of `quorate up`, pass the flag to that command.')
  const invalid = ports.find((port) => !/^[1-9]\d*$/.test(port) || Number(port) > 65_535)
  if (invalid !== undefined) throw new FlagError(`--allow-local-ports: ${JSON.stringify(invalid)} is not a port from 1 to 65535`)
}

export class TestFeatures {
  readonly #flags: Flags
  #nodes: InProcessNodes | undefined

  constructor(flags: Flags) {
    checkTestFlags(flags)
    this.#flags = flags
  }

  /** Returns the options that replace those of the other flags. */
  serverOptions(): Pick<ApiServerOptions, 'faults' | 'connect'> {
    const faults = this.#flags.bool('enable-fault-injection')
    if (this.#flags.int('simulated-nodes') === 0) return { faults }
    return { faults, connect: (access) => async (request, options) => this.#nodes?.connect(access, request, options) }
  }

  /** Starts the server and then the components. envtest waits for /healthz, which fails until they all run. */
  async start(server: ApiServer, options: ApiServerOptions, rootCa: string, ends: End[]): Promise<void> {
    const [words, count] = [this.#flags.list('in-process-controllers'), this.#flags.int('simulated-nodes')]
    if (words.length === 0 && count === 0) return server.start()
    let isRunning = false
    const check = (): void => {
      if (!isRunning) throw new Error('not finished')
    }
    server.health.add({ name: 'in-process-components', check }, 'healthz', 'readyz')
    await server.start()
    const [{ createStorageClass, startControllers, startScheduler }, { InProcessNodes, numberedNodes }] = await Promise.all([
      import('../in-process/controllers.js'),
      import('../in-process/nodes.js'),
    ])
    const ending = new AbortController()
    ends.push(() => ending.abort(new Error('the API server has been stopped')))
    const clientOf = (name: string): Client =>
      restClient(server.transport({ name, groups: ['system:masters', 'system:authenticated'] }), { userAgent: name })
    const { clock, random, logger }: ComponentDeps = options
    const shared = { clock, routineClock: clock, random, logger, signal: ending.signal, client: clientOf('system:kube-controller-manager') }
    const deps = { ...shared, informers: informerFactory(shared) }
    // Only this controller removes the taint with which a new node starts.
    const { enabled } = selectControllers([...words, ...(count > 0 ? ['node-lifecycle-controller'] : [])])
    if (enabled.has('persistentvolume-binder-controller')) await createStorageClass(deps.client)
    const serviceAccountPrivateKey = options.authentication.serviceAccounts?.signingKeyPem
    const { serviceCidrs } = options.allocation
    const ipFamilies = serviceCidrs.map(ipFamilyOf)
    const podCidrs = ipFamilies.map((family) => kindPodCidrs[family])
    const controllers = startControllers(deps, { enabled, rootCa, serviceAccountPrivateKey, podCidrs, serviceCidrs })
    if (count > 0) {
      startScheduler({ ...deps, client: clientOf('system:kube-scheduler') })
      this.#nodes = new InProcessNodes({
        clock,
        random,
        logger,
        client: clientOf('system:nodes'),
        nodes: numberedNodes(count),
        ipFamilies,
        localPorts: {
          isOpen: (port) => this.#flags.list('allow-local-ports').includes(String(port)),
          howToOpen: (port) => `start the API server with --allow-local-ports=${port}`,
          trustsCaBundles: true,
        },
        // envtest has no kubelet settings with which a test could allow them.
        allowedUnsafeSysctls: namespacedSysctls,
      })
      ends.push(() => this.#nodes?.stop())
    }
    await Promise.all([controllers.synced, this.#nodes?.fleet.ready])
    isRunning = true
  }
}
