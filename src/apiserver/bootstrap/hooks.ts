import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Store } from '../../storage/store.js'
import type { ServerAccess } from '../access.js'
import type { ClusterIpAllocator } from '../allocators/cluster-ip.js'
import type { NodePortAllocator } from '../allocators/node-port.js'
import { allocationRepair, recordNodePorts, repairIntervalMs } from '../allocators/repair.js'
import { type AuthenticationInfo, publishAuthenticationInfo } from './authentication-info.js'
import { bootstrapNamespaces, bootstrapSet } from './bootstrap.js'
import { endpointReconciler } from './endpoint-reconciler.js'
import { identityLeaseHook } from './identity-lease.js'
import { ensureKubernetesService, ensureServiceCidr } from './kubernetes-service.js'
import { legacyTokenTracking } from './legacy-token-tracking.js'
import type { PostStartHook } from './post-start-hook.js'
import type { ServerAddress } from './server-endpoints.js'
import { retried, warning } from '../../base/warning.js'

export interface HookDeps {
  readonly access: ServerAccess
  readonly store: Store
  readonly clock: Clock
  readonly logger: Logger
  readonly addresses: ClusterIpAllocator
  readonly ports: NodePortAllocator
  /** --service-cluster-ip-range. */
  readonly serviceCidrs: readonly string[]
  /** This server's --advertise-address and port. */
  readonly self: ServerAddress
  readonly authenticationInfo: AuthenticationInfo
  /** Is false with --endpoint-reconciler-type=none, which leaves the endpoints of default/kubernetes unmanaged. */
  readonly reconcileEndpoints?: boolean
  /** The name of the identity Lease, such as "apiserver-cp-1", and the hostname. If it is undefined, no Lease is created. */
  readonly identity?: { readonly name: string; readonly hostname: string }
}

/** How often deleted or modified default objects are restored. The intervals match upstream's. */
const reconcileIntervalMs = 60_000
const serviceReconcileIntervalMs = 10_000

/** Returns the post-start hooks, with upstream's names. They start concurrently and wait for the system namespaces as needed. */
export function postStartHooks(deps: HookDeps): PostStartHook[] {
  const { access, clock, logger, identity } = deps
  let namespaces: Promise<void> | undefined
  const ensureNamespaces = () => {
    namespaces = bootstrapNamespaces(access, logger).catch((error: unknown) => {
      namespaces = undefined
      throw error
    })
    return namespaces
  }
  const inNamespaces = async (work: () => Promise<unknown>) => {
    await (namespaces ?? ensureNamespaces())
    await work()
  }
  const afterNamespaces = (hook: PostStartHook): PostStartHook => ({ ...hook, start: (signal) => inNamespaces(() => hook.start(signal)) })
  const sets = (name: string, ...kinds: readonly string[]): PostStartHook => ({
    name,
    start: () => inNamespaces(() => Promise.all(kinds.map((kind) => bootstrapSet(access, kind, logger)))),
  })
  return [
    periodic(deps, { name: 'start-system-namespaces-controller', start: ensureNamespaces }),
    sets('rbac/bootstrap-roles', 'ClusterRole', 'ClusterRoleBinding', 'Role', 'RoleBinding'),
    sets('scheduling/bootstrap-system-priority-classes', 'PriorityClass'),
    periodic(deps, sets('priority-and-fairness-config-producer', 'FlowSchema', 'PriorityLevelConfiguration')),
    sets('apiservice-registration-controller', 'APIService'),
    {
      name: 'start-cluster-authentication-info-controller',
      start: () => inNamespaces(() => publishAuthenticationInfo(access, deps.authenticationInfo)),
    },
    {
      name: 'start-kubernetes-service-cidr-controller',
      start: () => ensureServiceCidr(access, { cidrs: deps.serviceCidrs, clock }),
    },
    afterNamespaces(legacyTokenTracking({ access, clock, logger })),
    kubernetesServiceHook(deps, inNamespaces),
    repairHook(deps),
    ...(identity
      ? [afterNamespaces(identityLeaseHook({ access, clock, logger, identity: identity.name, hostname: identity.hostname }))]
      : []),
  ]
}

interface Repeated {
  readonly everyMs: number
  readonly signal: AbortSignal
  readonly work: () => Promise<unknown>
  /** The message to log when a run fails. */
  readonly failure: string
}

/** Runs `work` after each interval until the signal aborts. */
function repeat({ clock, logger }: Pick<HookDeps, 'clock' | 'logger'>, { everyMs, signal, work, failure }: Repeated): void {
  // Derive a separate signal, because Node.js warns about a leak if one signal has many listeners.
  const ended = AbortSignal.any([signal])
  const loop = async () => {
    for (;;) {
      await clock.sleep(clock.roughly(everyMs), ended)
      await work().catch((error: unknown) => logger.warn(warning(failure, retried), { error: messageOf(error) }))
    }
  }
  // The loop rejects only when the signal aborts.
  loop().catch(() => undefined)
}

/** Wraps a hook so that it also runs periodically. */
function periodic(deps: HookDeps, { name, start }: PostStartHook): PostStartHook {
  return {
    name,
    async start(signal) {
      await start(signal)
      repeat(deps, {
        everyMs: reconcileIntervalMs,
        signal,
        work: () => start(signal),
        failure: `Failed to reconcile the default objects of ${name}`,
      })
    },
  }
}

type InNamespaces = (work: () => Promise<unknown>) => Promise<void>

function kubernetesServiceHook(deps: HookDeps, inNamespaces: InNamespaces): PostStartHook {
  const { access, store, clock, logger, self } = deps
  const reconciler = endpointReconciler({ access, store, clock, logger, self })
  const reconciles = deps.reconcileEndpoints ?? true
  let started = false
  return {
    name: 'bootstrap-controller',
    start: (signal) =>
      inNamespaces(async () => {
        const work = () => ensureKubernetesService(access, { cidrs: deps.serviceCidrs, port: self.port, clock, signal })
        await work()
        repeat(deps, { everyMs: serviceReconcileIntervalMs, signal, work, failure: 'Failed to reconcile the kubernetes Service' })
        if (!reconciles) return
        started = true
        await reconciler.start()
      }),
    stop: async (how) => {
      if (started) await reconciler.stop(how)
    },
  }
}

/**
 * Repairs allocations in the background. Startup waits only for the node ports in use, which the bitmap can lack if an earlier release
 * wrote it after a change of the range.
 */
function repairHook(deps: HookDeps): PostStartHook {
  const repair = allocationRepair(deps)
  const work = () => repair.pass()
  return {
    name: 'start-service-ip-repair-controllers',
    async start(signal) {
      await recordNodePorts(deps).catch((error: unknown) =>
        deps.logger.warn(warning('Failed to record the node ports in use', retried), { error: messageOf(error) }),
      )
      repeat(deps, { everyMs: repairIntervalMs, signal, work, failure: 'Failed to repair the cluster IP and node port allocations' })
    },
  }
}
