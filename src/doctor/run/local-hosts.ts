/** A cluster's nodes as machines, for the doctor: what runs on each, known from their processes and kubelets when no API server answers. */
import { statfs } from 'node:fs/promises'
import type { Clock } from '../../base/clock.js'
import { isDiskFull } from '../../base/node/full-disk.js'
import { quotedWord, sh } from '../../base/shell-word.js'
import { Turns } from '../../base/turns.js'
import type { LocalCluster, LocalNode } from '../../local/cluster.js'
import { commandOn } from '../../local/context.js'
import { isEngine } from '../../local/engine/engine.js'
import type { ComponentStatus, NodeStatus } from '../../local/status/probes.js'
import type { ClusterStatus } from '../../local/status/status.js'
import type { DoctorTarget } from './doctor.js'
import { fatalErrorIn } from '../host/fatal-error.js'
import { directoryView } from '../host/directory-view.js'
import type { Host, SharedPart } from '../host/host.js'
import { queryStore } from '../host/local-store.js'
import { programTimeoutMs } from '../host/run-program.js'
import { settledStatus } from '../host/settled-status.js'
import { shellView } from '../host/shell-view.js'
import { withSlowParts } from '../host/slow-parts.js'
import { surveyStaticPods } from '../host/survey.js'
import { testLoopback } from '../host/test-loopback.js'
import { failedRead, type HostRunner, type HostView } from '../host/view.js'

export async function localHosts(cluster: LocalCluster, clock: Clock): Promise<DoctorTarget['machines']> {
  const status = await settledStatus(cluster, clock)
  const { endpoints } = cluster.store
  return withSlowParts({
    cluster: cluster.name,
    ...(cluster.imageFallbacks ? { imageFallbacks: cluster.imageFallbacks } : {}),
    hosts: await Promise.all(status.nodes.map((node) => withView(cluster, hostOf(status, node), node.address))),
    // The user builds a --no-init cluster, so its plan does not say which etcd members should exist.
    shared: [...(cluster.isNoInit ? [] : [storePart(cluster, status)]), ...(cluster.isApiDirect ? [] : [balancerPart(cluster, status)])],
    ...(endpoints ? { storeAnswers: () => Promise.all(endpoints.map((endpoint) => queryStore(cluster, endpoint, clock))) } : {}),
    ...(cluster.capabilities.hosts ? {} : { testLoopback: (origin: string) => testLoopback(origin, clock) }),
  })
}

const isUnknown = ({ state }: ComponentStatus): boolean => state === 'Unknown'

export function hostOf({ name, components }: ClusterStatus, { name: node, machine, role, paused, partition }: NodeStatus): Host {
  const own = components.filter((each) => each.node === node)
  return {
    node,
    role,
    isOn: machine === 'on',
    ...(partition === undefined ? {} : { isolation: { how: 'partitioned', undoCommand: commandOn(name, 'heal') } }),
    ...(paused ? { isolation: { how: 'paused', undoCommand: commandOn(name, `resume ${node}`) } } : {}),
    startCommand: commandOn(name, `start ${node}`),
    components: own.filter((each) => !isUnknown(each)).map(componentOf),
    unknownComponents: own.filter(isUnknown).map((each) => each.name),
  }
}

async function withView(cluster: LocalCluster, host: Host, address: string): Promise<Host> {
  if (!cluster.capabilities.hosts) return host.role === 'worker' ? host : withDirectory(host, cluster.node(host.node))
  const view = (await cluster.isOn(host.node)) ? viewOf(cluster, cluster.node(host.node)) : undefined
  if (!cluster.isNoInit) return { ...host, address, view }
  return { ...host, address, view, components: view ? await surveyStaticPods(view) : [], unknownComponents: [] }
}

async function withDirectory(host: Host, node: LocalNode): Promise<Host> {
  const root = node.root()
  const { bsize, blocks, bavail, files, ffree } = await statfs(root)
  const fileSystem = { directory: '/', bytes: blocks * bsize, freeBytes: bavail * bsize, inodes: files, freeInodes: ffree }
  return { ...host, view: directoryView(root, undefined, node.settings?.mounts), fileSystem }
}

/** A lab ends a program with SIGKILL at its time limit. Its empty output would otherwise look like a result. */
const killedCode = 137

/** Copies in both directions, and ends both copies when one ends. */
const relayScript = 'exec 3<>"/dev/tcp/$0/$1" || exit; cat <&3 & cat <&0 >&3 & wait -n; kill $(jobs -p)'

function viewOf({ name, driver }: LocalCluster, node: LocalNode): HostView {
  const run: HostRunner = async (argv) => {
    const result = await node.exec(argv, { timeoutMs: programTimeoutMs })
    if (result.code === killedCode) throw failedRead(`${argv[0]} did not finish in time`)
    return result
  }
  // A container engine needs much CPU time to start a program. Dozens at once would starve the cluster that the doctor examines.
  const turns = new Turns()
  const view = shellView(
    node.name,
    isEngine(driver) ? (argv) => turns.take(node.name, () => run(argv)) : run,
    (script) => `${commandOn(name, sh`ssh ${node.name}`)} -- ${quotedWord(script)}`,
  )
  return { ...view, relay: (address, port) => node.command(['bash', '-c', relayScript, address, port]) }
}

function storePart({ name, paths }: LocalCluster, { store, tolerance }: ClusterStatus): SharedPart {
  const { healthy, total } = tolerance.store
  return {
    name: 'store',
    isServing: healthy >= store.quorum,
    startCommand: store.kind === 'embedded' ? commandOn(name, 'start store') : sh`quorate up ${name}`,
    fatalError: store.kind === 'embedded' ? fatalErrorIn(paths.log('store')) : undefined,
    fullDirectory: isDiskFull(paths.store) ? paths.store : undefined,
    message: `${healthy} of ${total} members ${healthy === 1 ? 'is' : 'are'} healthy, ${store.quorum} needed`,
  }
}

function balancerPart({ name, apiProcess }: LocalCluster, { processes }: ClusterStatus): SharedPart {
  const balancer = processes.find((process) => process.name === apiProcess)
  return {
    name: 'load balancer',
    isServing: balancer?.pid !== undefined && !balancer.paused,
    startCommand: commandOn(name, `start ${apiProcess}`),
    message: balancer?.paused ? 'its process is paused' : 'its process is not running',
  }
}

function componentOf({ name, state, ready, message }: ComponentStatus) {
  return { name, isServing: ready, isRunning: state === 'Running', message: state === 'Paused' ? 'its node is paused' : (message ?? '') }
}
