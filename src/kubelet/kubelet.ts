import { isMirrorPod } from '../api/pods/pod-state.js'
import type { ComponentDeps } from '../base/component.js'
import { keyOf } from '../api/object.js'
import type { Node, Pod } from '../api/types/core-v1.js'
import type { Client } from '../client/client.js'
import type { EventRecorder } from '../client/event-recorder.js'
import { eventRecorder } from '../client/event-recorder/recorder.js'
import { informerFactory } from '../client/informers/informers.js'
import { resources } from '../client/resources.js'
import type { KubeletMetrics } from './metrics/kubelet-metrics.js'
import { NodeStatusManager } from './nodes/node-status-manager.js'
import type { NodeDescription } from './nodes/node-object.js'
import { type NodeEvent, NodeRecord } from './nodes/node-record.js'
import { Prober, type ProbeTarget } from './probes/prober.js'
import type { PodFailure } from './pods/status.js'
import type { Runtime } from './runtime.js'
import { StaticPods } from './static-pods/static-pods.js'
import { CsiNode } from './volumes/csi/csi-node.js'
import { References, type ReferencesOptions } from './volumes/references.js'
import type { PodClaims, PodWorkersOptions } from './worker/options.js'
import { PodWorkers } from './worker/pod-workers.js'
import { endWrites, WriteQueue } from './write-queue.js'

/**
 * The kubelet of one node, which runs bound pods and static pods. Static pods start without an API server, which may be one of them.
 * Registration, mirror pods and status updates follow when the API server responds.
 */
export interface KubeletOptions extends ComponentDeps {
  readonly client: Client
  readonly runtime: Runtime
  readonly node: NodeDescription
  /** Runs one probe. Without it, the runtime reports readiness. */
  readonly probe?: (target: ProbeTarget) => Promise<string | void>
  /** --register-node */
  readonly registerNode?: boolean
  /** The duration of the node's Lease. */
  readonly leaseSeconds?: number
  /** How often an unchanged node status is reported. */
  readonly reportMs?: number
  /** Returns the reason to reject a pod, such as node pressure or shutdown. */
  readonly admissionCheck?: (pod: Pod) => PodFailure | undefined
  /** The DRA claims, which are unprepared before a pod's termination is reported. */
  readonly claims?: PodClaims
  readonly devices?: PodWorkersOptions['devices']
  /** Reports the node's CSI drivers. Defaults to a CSINode without drivers. */
  readonly csiNode?: CsiNode
  /** crashLoopBackOff.maxContainerRestartPeriod */
  readonly restartMsMax?: number
  readonly metrics?: KubeletMetrics
  /** Set if the runtime simulates pods, which then wait for their ConfigMaps and Secrets as real pods do. */
  readonly simulation?: ReferencesOptions
}

export interface Kubelet {
  readonly workers: PodWorkers
  readonly keeper: NodeStatusManager
  readonly node: NodeRecord
  readonly recorder: EventRecorder
  /** Records an event about the node. An event from before the registration waits for the Node's UID. */
  readonly nodeEvent: (...event: NodeEvent) => void
  /** Whether all pods of the node are known. */
  readonly synced: boolean
  /** Replaces the set of static pods. */
  setStaticPods(pods: readonly Pod[]): void
  /** Stops watching and writing. Containers keep running, because the caller owns the runtime. */
  stop(): Promise<void>
}

const writesMax = 16

export function startKubelet(options: KubeletOptions): Kubelet {
  const { client, clock, logger, random, runtime, probe, metrics } = options
  const ending = new AbortController()
  const { signal } = ending
  const { name } = options.node
  const writes = new WriteQueue({ clock, logger, inFlightMax: writesMax })
  const leaseWrites = new WriteQueue({ clock, logger, inFlightMax: 1 })
  const informers = informerFactory({ client, clock, logger, random, signal })
  const node = new NodeRecord(options.node, {
    registers: options.registerNode ?? true,
    recordsEvents: true,
    checksReferences: options.simulation !== undefined,
    rebooted: true,
    networkDueMs: 0,
    now: () => clock.now(),
  })
  const pods = client.resource<Pod>(resources.pods)
  const prober =
    probe &&
    new Prober({
      clock,
      random,
      probe,
      onChange(uid) {
        workers.wake(uid)
        // The static pod that has started or become ready may be this node's API server or load balancer.
        if (!workers.get(uid)?.isStatic) return
        writes.retryNow()
        informers.retryNow()
      },
      recordEvent: (uid, container, reason, message) => workers.recordEvent(uid, container, reason, message),
      onResult(target, result, seconds) {
        const record = workers.get(target.uid)
        if (record) metrics?.probes.recordResult(record, target, result, seconds)
      },
    })
  const recorder = eventRecorder({ client, clock, logger, random, signal, component: 'kubelet', host: name })
  const workers: PodWorkers = new PodWorkers({
    clock,
    logger,
    runtime,
    writes,
    pods,
    finalStatus: 'always' as const,
    references: new References(client, options.simulation),
    recorder,
    ...(prober ? { probes: prober } : {}),
    ...(options.admissionCheck ? { admissionCheck: options.admissionCheck } : {}),
    ...(options.claims ? { claims: options.claims } : {}),
    ...(options.devices ? { devices: options.devices } : {}),
    restartMsMax: options.restartMsMax,
    ...(metrics ? { observer: metrics.pods } : {}),
    onForget(record) {
      statics.forgotten(record)
      metrics?.forget(record)
      const restored = podInformer.lister.get(keyOf(record.pod))
      if (restored?.metadata.uid === record.uid) podSeen(restored)
    },
  })
  const statics = new StaticPods({ host: node, workers, pods, writes, logger })
  const keeper = new NodeStatusManager({
    clock,
    random,
    logger,
    client,
    recorder,
    writes,
    leaseWrites,
    leaseSeconds: options.leaseSeconds,
    reportMs: options.reportMs,
    onRegistered() {
      informers.retryNow()
      statics.syncMirrors()
    },
  })

  const { csiNode = new CsiNode(client, name) } = options
  const syncCsiNode = () => writes.put('csinode', 'Failed to update the CSINode', () => csiNode.sync())

  const podInformer = informers.informer<Pod>(resources.pods, { fieldSelector: `spec.nodeName=${name}` })
  const nodeInformer = informers.informer<Node>(resources.nodes, { fieldSelector: `metadata.name=${name}` })
  const nodeSeen = (seen: Node) => {
    const first = node.node === undefined
    metrics?.node.seen(seen)
    keeper.observed(seen)
    if (first) statics.syncMirrors()
  }
  const podSeen = (pod: Pod) => {
    if (isMirrorPod(pod)) return statics.mirrorSeen(pod)
    metrics?.starts.seen(pod)
    workers.observed(pod, node)
  }
  nodeInformer.addHandler({
    onAdd(seen) {
      nodeSeen(seen)
      syncCsiNode()
    },
    onUpdate: nodeSeen,
    onDelete: () => keeper.deleted(name),
    onRelist(relist) {
      keeper.relisted(nodeInformer.lister, relist)
      if (nodeInformer.lister.get(name)) syncCsiNode()
    },
  })
  podInformer.addHandler({
    onAdd: podSeen,
    onUpdate: podSeen,
    onDelete: (pod) => (isMirrorPod(pod) ? statics.mirrorGone(pod) : workers.deleted(pod.metadata.uid ?? '')),
    onRelist() {
      workers.relisted(podInformer.lister)
      statics.relisted(podInformer.lister.list().filter(isMirrorPod))
    },
  })
  runtime.healthChanges?.(() => {
    keeper.stateChanged(name)
    workers.wakeAll()
  })
  informers.start()
  metrics?.node.registers()
  keeper.add(node, undefined)
  return {
    workers,
    keeper,
    node,
    recorder,
    nodeEvent: (...event) => keeper.event(node, ...event),
    get synced() {
      return podInformer.synced
    },
    setStaticPods: (list) => statics.setPods(list),
    async stop() {
      ending.abort(new Error('the kubelet has been stopped'))
      prober?.stop()
      workers.stop()
      keeper.stop()
      await endWrites(clock, [writes, leaseWrites])
    },
  }
}
