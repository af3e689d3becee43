/** Observes one cluster for as long as the dashboard runs, and owns all state that its pages show. */
import { Controls } from './actions/controls.js'
import { Drills } from './actions/drills.js'
import { Rehearsals } from './actions/rehearsals.js'
import type { ClusterView, NodeView, Overview } from './model.js'
import { ApiCache } from './observe/api-cache.js'
import { ApiProbe } from './observe/api-probe.js'
import { type DoctorOccasion, DoctorRunner } from './observe/doctor-runner.js'
import { HostPoller } from './observe/host-poller.js'
import type { ApiAccess, DashboardSource } from './source.js'
import { FailoverRecorder } from './timeline/recorder.js'
import { reportOf } from './view/findings.js'
import { blindSpots, currentMargin } from './view/margin.js'
import { hasFailed, hostFailure } from './view/nodes.js'
import { type Picture, pictureOf } from './view/picture.js'

/** This is also the precision of the timeline. */
const tickMs = 200
/** A page counts as open for this long after its last poll. */
const watchedMs = 5_000

export interface Frame {
  readonly nowMs: number
  readonly overview: Overview
  readonly nodes: ReadonlyMap<string, NodeView>
}

interface Connection {
  readonly access: ApiAccess
  readonly cache: ApiCache
  readonly probe: ApiProbe
}

export class LiveCluster {
  readonly source: DashboardSource
  readonly doctor: DoctorRunner
  readonly rehearsals: Rehearsals
  /** Only a local cluster has controls and drills. */
  readonly controls: Controls | undefined
  readonly drills: Drills | undefined
  picture: Picture
  readonly #hosts: HostPoller | undefined
  #recorder: FailoverRecorder
  #watchedAtMs = Number.NEGATIVE_INFINITY
  readonly #closing = new AbortController()
  #connection: Connection

  constructor(source: DashboardSource) {
    const { local, clock } = source
    this.source = source
    this.#hosts = local && new HostPoller(local.monitor, clock)
    this.#recorder = new FailoverRecorder(local?.monitor.balancer?.checkInterval)
    this.doctor = new DoctorRunner(source, (result) => reportOf(result, this.picture))
    this.rehearsals = new Rehearsals(source)
    this.controls = local && new Controls(local, clock)
    this.drills = local && new Drills(local.drills)
    this.#connection = this.#connect(source.access())
    this.picture = this.#look(undefined)
  }

  /** Observes the cluster until `close` is called. */
  async run(): Promise<void> {
    const { clock } = this.source
    const { signal } = this.#closing
    while (!signal.aborted) {
      await this.#hosts?.poll(this.#connection.cache.nodes.list())
      if (signal.aborted) return
      const startedAtMs = clock.monotonic()
      this.#tick()
      // On a very large cluster, the dashboard still leaves most of a CPU to the cluster.
      await clock.sleep(Math.max(tickMs, 3 * (clock.monotonic() - startedAtMs)), signal).catch(() => undefined)
    }
  }

  /** Returns the current state for a page. */
  watch(): Frame {
    this.#watchedAtMs = this.source.clock.monotonic()
    return this.#frame()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    this.doctor.cancel()
    this.rehearsals.cancel()
    await disconnect(this.#connection)
  }

  #connect(access: ApiAccess): Connection {
    const { clock, local } = this.source
    const cache = new ApiCache(access.connect(), clock, { isRemote: !local })
    // The probe has its own connection, so that a long list does not delay it.
    const probe = new ApiProbe({
      client: access.connect(),
      clock,
      mayWrite: local !== undefined,
      onSample: (sample) => this.#recorder.addRequest(sample),
      onRecovery: () => cache.retryNow(),
    })
    return { access, cache, probe }
  }

  #look(previous: Picture | undefined): Picture {
    const { cache, probe } = this.#connection
    return pictureOf({ nowMs: this.source.clock.now(), api: probe.view, cache, hosts: this.#hosts?.readings }, previous)
  }

  #tick(): void {
    if (this.#connection.probe.view.state === 'down') this.#followAccess()
    this.picture = this.#look(this.picture)
    // A cluster that is created again under the same name has nothing to do with the failures of the deleted one.
    if (this.#hosts?.error) this.#recorder = new FailoverRecorder(this.source.local?.monitor.balancer?.checkInterval)
    if (!this.#hosts || this.picture.hosts?.isComplete) this.#recorder.observe(this.picture)
    const { running, isExam, pending } = this.drills?.observe() ?? {}
    const isHidden = running !== undefined || isExam === true || pending !== undefined
    const isWatched = this.source.clock.monotonic() - this.#watchedAtMs < watchedMs
    this.doctor.update({ isWatched, isHidden, ...fingerprintsOf(this.picture) })
    this.rehearsals.update(failedNodesOf(this.picture))
  }

  /** A local cluster gets other ports or credentials when `quorate up` moves, renews or recreates it. */
  #followAccess(): void {
    const access = this.source.access()
    if (access === this.#connection.access) return
    void disconnect(this.#connection)
    this.#connection = this.#connect(access)
  }

  #frame(): Frame {
    const { name, local, clock } = this.source
    const { api, entry, components, store, processes, leases, unscheduled, nodes } = this.picture
    const { access, probe } = this.#connection
    const capabilities = local?.cluster.capabilities
    const kind = capabilities ? (capabilities.hosts ? 'lab' : 'local') : 'other'
    const cluster: ClusterView = {
      name,
      kind,
      server: access.server,
      canPartition: capabilities?.partitions,
      canPauseProcesses: capabilities?.pauseProcesses,
    }
    const hostError = this.#hosts?.error
    const overview: Overview = {
      cluster,
      api,
      margin: hostError ? { level: 'down', sentence: `The hosts cannot be checked: ${hostError}.` } : currentMargin(this.picture),
      entry,
      components: hostError ? [] : components,
      store: hostError ? { ...store, members: [] } : store,
      processes,
      leases,
      unscheduled,
      blindSpots: hostError ? [] : blindSpots(this.picture),
      failovers: this.#recorder.failovers(),
      probes: probe.samples,
      doctor: this.doctor.view,
      drill: this.drills?.observe() ?? {},
      controls: this.controls?.view() ?? [],
      rehearsal: this.rehearsals.view,
    }
    return { nowMs: clock.now(), overview, nodes }
  }
}

async function disconnect({ cache, probe }: Connection): Promise<void> {
  await Promise.all([cache.close(), probe.close()])
}

function failedNodesOf({ nodes }: Picture): string {
  const failed = [...nodes.values()].filter((node) => hasFailed(node) || node.isReady === false)
  return JSON.stringify(failed.map(({ name }) => name).toSorted())
}

function fingerprintsOf({ api, cache, nodes, components, processes }: Picture): Pick<DoctorOccasion, 'power' | 'health'> {
  const all = [...nodes.values()]
  const failedHosts = all.flatMap((node) => (hostFailure(node) ? [node.name, hostFailure(node)] : []))
  const unreadyNodes = all.filter(({ isReady }) => isReady === false).length
  const unreadyPods = all.reduce((sum, { pods, readyPods }) => sum + pods - readyPods, 0)
  return {
    power: JSON.stringify([failedHosts, processes]),
    health: JSON.stringify([api.state, unreadyNodes, unreadyPods, components.map(({ ready }) => ready), cache.endpointChanges]),
  }
}
