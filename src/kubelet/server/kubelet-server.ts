/**
 * Serves the kubelet API: logs, exec, attach, port-forward, pod lists and statistics. The listener authenticates and authorizes each
 * request first (access.ts). One server can handle many nodes, and selects the node by the request's host.
 */
import { setImmediate } from 'node:timers/promises'
import type { Clock } from '../../base/clock.js'
import { quantityValue } from '../../api/quantity.js'
import { withoutBrackets } from '../../base/host-port.js'
import type { ContainerUsage } from '../machine/container-usage.js'
import { cadvisorPage } from '../metrics/cadvisor/page.js'
import { runtimeUsage } from '../metrics/cadvisor/runtime-usage.js'
import type { NodeRecord } from '../nodes/node-record.js'
import type { Runtime, Streams } from '../runtime.js'
import type { PodRecord } from '../worker/pod-record.js'
import type { PodWorkers } from '../worker/pod-workers.js'
import { type NodeAttributes, nodeAttributes } from './access.js'
import { acceptChannels, type Channels } from './channel-socket.js'
import { isTrue, serveContainerLogs } from './container-logs.js'
import { replyJson, replyText, type ServerReply, type ServerRequest } from './request.js'
import { acceptSpdyChannels, type StreamType } from './spdy-channels.js'
import { type NodeStats, resourceMetrics, type StatsInput, statsSummary, type VolumeStats } from './stats-summary.js'
import { usesSpdy, type CommandStreams, serveCommand, servePorts, serveSpdyTunnel } from './streams.js'
import { serveSystemLogs } from './system-logs.js'

export interface KubeletServerOptions {
  readonly clock: Clock
  readonly runtime: Runtime
  readonly workers: PodWorkers
  /** Returns the nodes that this server handles. */
  nodes(): Iterable<NodeRecord>
  /** The directory to serve at /logs, if that is enabled. */
  readonly systemLogs?: string
  /** The statistics of a real node and its pods' volumes. */
  readonly measured?: MeasuredNode
  readonly probes?: { text(): string }
  /** True if enableDebuggingHandlers is false. */
  readonly withoutDebugging?: boolean
}

export interface MeasuredNode {
  node(): NodeStats | undefined
  /** Updates the values that `node` returns. */
  refresh(): Promise<void>
  diskOf(uid: string): readonly VolumeStats[]
  /** Reads usage from the cgroups. */
  readonly usage: Pick<ContainerUsage, 'ofMachine' | 'ofPod'>
  /** Measures volumes for /metrics. */
  volumes(): Promise<void>
}

const debuggingPaths = new Set(['run', 'exec', 'attach', 'portForward', 'containerLogs', 'runningpods', 'logs'])

export class KubeletServer {
  readonly #options: KubeletServerOptions
  readonly #startedAtMs: number

  constructor(options: KubeletServerOptions) {
    this.#options = options
    this.#startedAtMs = options.clock.now()
  }

  /** Returns the authorization attributes of a request. */
  attributesOf(request: ServerRequest): NodeAttributes {
    const [, , namespace = '', name = ''] = request.path.split('/')
    const node = this.#options.workers.find(namespace, name)?.host.name ?? this.#nodeOf(request)?.name ?? ''
    return nodeAttributes(request.method, request.path, node)
  }

  /** Handles a request. Returns false if the path is unknown. */
  async handle(request: ServerRequest, reply: ServerReply): Promise<boolean> {
    const [, verb = '', namespace = '', pod = '', third = ''] = request.path.split('/')
    if (this.#options.withoutDebugging && debuggingPaths.has(verb)) {
      replyText(reply, 405, 'Debug endpoints are disabled.\n')
      return true
    }
    switch (verb) {
      case 'containerLogs':
        return this.#withPod(namespace, pod, reply, (record) => serveContainerLogs(this.#options, record, third, request, reply))
      case 'exec':
        return this.#withPod(namespace, pod, reply, (record) => this.#exec(record, third, request, reply))
      case 'attach':
        return this.#withPod(namespace, pod, reply, (record) => this.#attach(record, third, request, reply))
      case 'portForward':
        return this.#withPod(namespace, pod, reply, (record) => this.#portForward(record, request, reply))
      case 'pods':
        replyJson(
          reply,
          podList(this.#recordsOf(request).map((record) => (record.status ? { ...record.pod, status: record.status } : record.pod))),
        )
        return true
      case 'runningpods':
        replyJson(
          reply,
          podList(
            this.#recordsOf(request)
              .filter(({ uid }) => this.#options.runtime.stats(uid).length > 0)
              .map(({ pod: { metadata, spec } }) => ({ metadata, spec })),
          ),
        )
        return true
      case 'stats':
        if (namespace !== 'summary') return false
        replyJson(reply, await this.#summary(request))
        return true
      case 'logs':
        if (this.#options.systemLogs === undefined) return false
        await serveSystemLogs(this.#options.systemLogs, request.path, reply)
        return true
      case 'metrics':
        return this.#metrics(namespace, request, reply)
      default:
        return false
    }
  }

  async #summary(request: ServerRequest): Promise<object> {
    return statsSummary(await this.#statsWithCgroups(request))
  }

  async #statsWithCgroups(request: ServerRequest): Promise<StatsInput> {
    const { measured, runtime } = this.#options
    const input = this.#statsInput(request)
    if (!measured) return input
    const [root] = await measured.usage.ofMachine()
    const pods = input.records.map(async ({ uid, pod }) => [uid, await measured.usage.ofPod(pod, runtime.pod(uid))] as const)
    return { ...input, cgroups: { node: root?.usage, pods: new Map(await Promise.all(pods)) } }
  }

  async #metrics(page: string, request: ServerRequest, reply: ServerReply): Promise<boolean> {
    const { probes } = this.#options
    if (page === 'resource') replyText(reply, 200, await this.#resourceMetrics(request))
    else if (page === 'cadvisor') replyText(reply, 200, await this.#cadvisor(request))
    // Simulated nodes serve an empty page, because Prometheus would mark the target as down after a 404.
    else if (page === 'probes') replyText(reply, 200, probes?.text() ?? '')
    else return false
    return true
  }

  /** The page dates every counter to the present, so an older sample would give the reader a wrong CPU rate. */
  async #resourceMetrics(request: ServerRequest): Promise<string> {
    const { runtime, measured } = this.#options
    await Promise.all([runtime.refreshStats?.(), measured?.refresh()])
    return resourceMetrics(await this.#statsWithCgroups(request))
  }

  async #cadvisor(request: ServerRequest): Promise<string> {
    const { runtime, clock, measured } = this.#options
    const { info, capacity } = this.#nodeOf(request)?.description ?? {}
    const groups = (await measured?.usage.ofMachine()) ?? []
    for (const { uid, pod } of this.#recordsOf(request)) {
      const running = runtime.pod(uid)
      const ofGroups = (await measured?.usage.ofPod(pod, running)) ?? []
      groups.push(...ofGroups, ...runtimeUsage(pod, running, runtime.stats(uid), ofGroups))
      // Yield between pods, so that other requests are not blocked.
      if (measured) await setImmediate()
    }
    const machine = {
      id: info?.machineID ?? '',
      systemUuid: info?.systemUUID ?? '',
      bootId: info?.bootID ?? '',
      kernelVersion: info?.kernelVersion ?? '',
      osVersion: info?.osImage ?? '',
      cpus: quantityValue(capacity?.cpu),
      memoryBytes: quantityValue(capacity?.memory),
    }
    return cadvisorPage({ machine, groups, nowMs: clock.now() })
  }

  async #withPod(namespace: string, name: string, reply: ServerReply, serve: (record: PodRecord) => Promise<void>): Promise<boolean> {
    const record = this.#options.workers.find(namespace, name)
    if (!record) replyText(reply, 404, `pod "${name}" does not exist\n`)
    else await serve(record)
    return true
  }

  async #exec(record: PodRecord, container: string, request: ServerRequest, reply: ServerReply): Promise<void> {
    const socket = await acceptCommand(request, reply)
    if (!socket) return
    const { query } = request
    const command = query.getAll('command')
    await serveCommand(socket, (streams) =>
      this.#options.runtime.exec(record.uid, container, { ...requestedStreams(streams, query), command }),
    )
  }

  async #attach(record: PodRecord, container: string, request: ServerRequest, reply: ServerReply): Promise<void> {
    const socket = await acceptCommand(request, reply)
    if (!socket) return
    // kubectl names its subcommand in this header (KEP-859).
    const awaitsExit = request.headerValues('kubectl-command').some((command) => command.endsWith(' run'))
    await serveCommand(socket, (streams) =>
      this.#options.runtime.attach(record.uid, container, { ...requestedStreams(streams, request.query), awaitsExit }),
    )
  }

  async #portForward(record: PodRecord, request: ServerRequest, reply: ServerReply): Promise<void> {
    const { query } = request
    const { runtime } = this.#options
    if (usesSpdy(request)) {
      if (!runtime.portForwardStreams) return replyText(reply, 400, `${runtime.noPortForward ?? onlyChannels}\n`)
      return serveSpdyTunnel(reply, async (connection) => runtime.portForwardStreams?.(record.uid, connection))
    }
    const ports = query
      .getAll('port')
      .flatMap((text) => text.split(','))
      .map(Number)
    if (ports.length === 0 || ports.some((port) => !Number.isInteger(port) || port < 1 || port > 65_535))
      return replyText(reply, 400, 'query parameter "port" is required\n')
    const socket = await acceptChannels(reply)
    if (!socket) return
    servePorts(socket, ports, (port, incoming, write) =>
      this.#options.runtime.portForward(record.uid, port, { incoming, write, end: () => undefined }),
    )
  }

  /** Returns the only node, or the node that matches the request's host. */
  #nodeOf(request: ServerRequest): NodeRecord | undefined {
    const nodes = [...this.#options.nodes()]
    if (nodes.length === 1) return nodes[0]
    const host = (request.headerValues('host')[0] ?? request.headerValues(':authority')[0] ?? '').replace(/:\d+$/, '')
    return nodes.find(({ name, hostIps }) => name === host || hostIps.includes(withoutBrackets(host)))
  }

  #recordsOf(request: ServerRequest): PodRecord[] {
    const node = this.#nodeOf(request)
    return [...this.#options.workers.records()].filter(({ host }) => !node || host === node)
  }

  #statsInput(request: ServerRequest) {
    const { runtime, clock } = this.#options
    const node = this.#nodeOf(request)
    const { measured } = this.#options
    const measuredNode = measured?.node()
    return {
      runtime,
      nodeName: node?.name ?? '',
      startedAtMs: this.#startedAtMs,
      nowMs: clock.now(),
      memoryBytes: quantityValue(node?.description.capacity.memory),
      records: this.#recordsOf(request),
      ...(measuredNode ? { node: measuredNode } : {}),
      ...(measured ? { diskOf: (uid: string) => measured.diskOf(uid) } : {}),
    }
  }
}

const onlyChannels =
  'this node does not support port forwarding over SPDY. Use a WebSocket client (v4.channel.k8s.io) that lists the ports in the query string.'

function acceptCommand(request: ServerRequest, reply: ServerReply): Promise<Channels | undefined> {
  if (!usesSpdy(request) || !reply.takeOver) return acceptChannels(reply)
  const has = (...names: string[]): boolean => names.some((name) => isTrue(request.query.get(name)))
  const expected: StreamType[] = ['error']
  if (has('input', 'stdin')) expected.push('stdin')
  if (has('output', 'stdout')) expected.push('stdout')
  // A terminal has only one output.
  if (has('tty')) expected.push('resize')
  else if (has('error', 'stderr')) expected.push('stderr')
  return acceptSpdyChannels(reply.takeOver, expected)
}

/** Returns the streams that the query requests. Standard input is included only if the client will send it. */
function requestedStreams({ stdin, ...streams }: CommandStreams, query: URLSearchParams): Streams & { readonly tty: boolean } {
  const wanted = isTrue(query.get('input')) || isTrue(query.get('stdin'))
  return { ...streams, ...(wanted ? { stdin } : {}), tty: isTrue(query.get('tty')) }
}

function podList(items: readonly object[]): object {
  return { kind: 'PodList', apiVersion: 'v1', metadata: {}, items }
}
