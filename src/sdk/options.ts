/** The options of `startCluster`, and their validation. */
import type { Shape } from '../api/codec/config-shape.js'
import { clusterIpFamilies } from '../api/ip-families.js'
import { subdomainErrors } from '../api/validation/name-errors.js'
import type { Clock } from '../base/clock.js'
import { parseDurationMs } from '../base/duration.js'
import { messageOf } from '../base/errors.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import { controllerAliases, controllerNames, selectControllers } from '../controllers/names.js'
import type { FleetNode } from '../kubelet/fleet/fleet-node.js'
import { nodeShape, thresholdError } from '../kubelet/fleet/nodes-file.js'
import { checkShape, suggestion } from './check-shape.js'
import type { Logger } from './logger.js'

/** A Duration is a number of milliseconds, or a string such as `500ms`, `5m` or `1h30m`. */
export type Duration = number | string

/** A CopySource names files or directories, or a live cluster. The kubeconfig file and the context default to kubectl's. */
export type CopySource = string | URL | readonly (string | URL)[] | { readonly kubeconfig?: string; readonly context?: string }

/** These options configure `startCluster`. All of them are optional. */
export interface ClusterOptions {
  /**
   * Starts with a copy of another cluster. Pass the paths of exports or manifests, or `{ kubeconfig, context }` to read a live cluster.
   * A manifest that cannot be applied, such as a CRD, or a workload or node that cannot be loaded, is an error unless it is `permissive`.
   */
  readonly from?: CopySource
  /** Sets the simulated nodes. A number creates nodes named `node-1`, `node-2` and so on. Defaults to 1, unless `from` has nodes. */
  readonly nodes?: number | readonly FleetNode[]
  /** Sets the number of control plane nodes, which are named `cp-1`, `cp-2` and so on. With several, they elect leaders. Defaults to 1. */
  readonly controlPlanes?: number
  /** Sets the IP families of nodes, pods and Services: `'ipv4'`, `'ipv6'`, or `'dual'` for both. Defaults to `'ipv4'`. */
  readonly ipFamily?: 'ipv4' | 'ipv6' | 'dual'
  /** Sets the cluster's source of time. Pass a `VirtualClock` to control it. Defaults to the system clock. */
  readonly clock?: Clock
  /** Seeds the cluster's generated names, jitter and tie-breaking. Defaults to 1. */
  readonly seed?: number
  /** Receives the components' logs. By default, they are discarded. */
  readonly logger?: Logger
  /**
   * Selects the controllers to run, like kube-controller-manager's `--controllers` flag: `'*'` selects the default controllers, a name
   * enables one, and a name with a leading `-` disables one. Defaults to `['*']`.
   */
  readonly controllers?: readonly string[]
  /** Specifies whether the scheduler runs. Defaults to true. */
  readonly scheduler?: boolean
  /** Serves HTTPS on 127.0.0.1 for other clients. Pass true for a free port, or a port number. Defaults to false. */
  readonly serve?: boolean | number
  /**
   * If true, webhooks and aggregated APIs whose pods are simulated are skipped unless a server responds in their place, and pods start
   * although a Secret, ConfigMap or key is missing. Helm tests succeed, `from` and `apply` accept incomplete exports, and a copy
   * admits requests without its webhooks. Defaults to false.
   */
  readonly permissive?: boolean
  /** If true, the cluster serves the FaultRule resource, which `Cluster.inject` needs. Defaults to false. */
  readonly faults?: boolean
  /**
   * Lists the ports of this machine on which the cluster may reach any program, such as through a simulated pod's proxy. On other ports, it
   * reaches only a server that a caBundle verifies, and a copy reaches none. Defaults to none.
   */
  readonly allowLocalPorts?: readonly number[]
  /** Sets the default time limit of `waitFor` and `settle`. Defaults to 4 seconds, which is less than a test's in Vitest and Jest. */
  readonly timeout?: Duration
}

const controlPlanesMax = 7

export const optionShapes = {
  from: 'any',
  nodes: 'any',
  controlPlanes: 'integer',
  ipFamily: 'string',
  clock: 'any',
  seed: 'any',
  logger: 'any',
  controllers: { list: 'string' },
  scheduler: 'boolean',
  serve: 'any',
  permissive: 'boolean',
  faults: 'boolean',
  allowLocalPorts: { list: 'integer' },
  timeout: 'any',
} satisfies Record<keyof ClusterOptions, Shape>

export function checkOptions(options: ClusterOptions): void {
  checkShape('startCluster', optionShapes, options)
  const { nodes = 1, controlPlanes = 1, ipFamily = 'ipv4', seed = 1, serve, clock, logger, controllers = [], timeout = 0 } = options
  const require = (isValid: boolean, option: string, expected: string): void => {
    if (!isValid) throw new TypeError(`startCluster: the option ${option} must be ${expected}`)
  }
  const isWhole = (value: unknown, max: number): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= max
  require(Array.isArray(nodes) || isWhole(nodes, Number.MAX_SAFE_INTEGER), 'nodes', 'a whole number or a list of nodes')
  require(controlPlanes >= 1 && controlPlanes <= controlPlanesMax, 'controlPlanes', `from 1 to ${controlPlanesMax}`)
  require(clusterIpFamilies.includes(ipFamily), 'ipFamily', "'ipv4', 'ipv6' or 'dual'")
  require(Number.isFinite(seed), 'seed', 'a number')
  require(!serve || serve === true || isWhole(serve, 65_535), 'serve', 'a boolean or a port number')
  require((options.allowLocalPorts ?? []).every(
    (port) => port > 0 && isWhole(port, 65_535),
  ), 'allowLocalPorts', 'a list of ports from 1 to 65535')
  require(clock === undefined || typeof clock?.timer === 'function', 'clock', 'a Clock, such as new VirtualClock()')
  require(logger === undefined ||
    typeof logger?.child === 'function', 'logger', 'a Logger, with the methods debug, info, warn, error and child')
  millisecondsOf(timeout, 'startCluster: the option timeout')
  if (typeof nodes !== 'number') checkNodes('startCluster', nodes)
  const [unknown] = selectControllers(controllers).unknown
  if (unknown !== undefined) {
    const hint = suggestion(unknown.replace(/^-/, ''), [...controllerNames, ...Object.keys(controllerAliases)])
    throw new TypeError(`startCluster: the option controllers names ${JSON.stringify(unknown)}, which is not a controller.${hint}`)
  }
}

export function checkNodes(what: string, nodes: readonly FleetNode[]): void {
  checkShape(what, { nodes: { list: nodeShape } }, { nodes })
  const names = new Set<string>()
  for (const [at, node] of nodes.entries()) {
    const name = node?.name ?? ''
    const [problem] = names.has(name) ? ['another node has the same name'] : subdomainErrors(name)
    if (problem) throw new TypeError(`${what}: nodes[${at}].name is invalid: ${JSON.stringify(name)}: ${problem}`)
    names.add(name)
  }
  const invalid = thresholdError(nodes)
  if (invalid) throw new TypeError(`${what}: ${invalid}`)
}

/** A simulated kubelet would try forever to register a Node that the API server rejects. */
export async function validateNodeObjects(nodes: readonly FleetNode[], client: Client): Promise<void> {
  for (const { name, ip, labels, annotations, taints, capacity, allocatable } of nodes) {
    if ((ip ?? labels ?? annotations ?? taints ?? capacity ?? allocatable) === undefined) continue
    const status = { capacity, allocatable, addresses: ip ? ip.split(',').map((address) => ({ type: 'InternalIP', address })) : [] }
    await client
      .resource(resources.nodes)
      .create({ metadata: { name, labels, annotations }, spec: { taints: taints && [...taints] }, status }, { dryRun: true })
      .catch((error: unknown) => {
        throw new TypeError(`startCluster: node ${name} is invalid: ${messageOf(error)}`, { cause: error })
      })
  }
}

/** Throws a TypeError that starts with `what` unless the duration is valid and not negative. */
export function millisecondsOf(duration: Duration, what: string): number {
  const ms = typeof duration === 'string' ? parseDurationMs(duration) : duration
  if (ms !== undefined && Number.isFinite(ms) && ms >= 0) return ms
  throw new TypeError(
    `${what} must be a number of milliseconds or a duration such as '500ms', '5m' or '24h', not ${JSON.stringify(duration)}`,
  )
}
