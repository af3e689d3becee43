/** The provider of labs (`--runtime hosts`), whose nodes are hosts with systemd. A driver provides the hosts. */
import { QuorateError } from '../../../base/errors.js'
import { capabilitiesOf, onlyOnHosts } from '../../capabilities.js'
import type { LocalCluster, LocalNode } from '../../cluster.js'
import type { LocalContext } from '../../context.js'
import { clusterPaths } from '../../home/paths.js'
import type { ClusterSummary, Provider } from '../provider.js'
import { isActive } from './driver.js'
import { internalApiUrl, isApiOnNode } from './drivers/containers/internal-api.js'
import { hasVanished } from './drivers/containers/vanished.js'
import { gatewayProcess } from './gateway/config.js'
import { labConnection, requireKubeconfig } from './kubeconfig.js'
import { imageFallbacks } from './image-fallbacks.js'
import { driverOf, type HostRole, isLab, kindNodeName, type LabHost, readLabState, withRole } from './lab-state.js'
import { Lab, openLab } from './lab.js'
import { labImageNodes } from './load.js'
import { hostLogFiles, showLabLogs } from './logs.js'
import { isGatewayOn } from './network.js'
import { addNodes, removeNode } from './nodes.js'
import { partition, heal } from './partition.js'
import { killTarget, stopTarget, startTarget, pauseTarget, resumeTarget } from './power.js'
import { labProbes } from './probes.js'
import { labStatus } from './status.js'
import { labStore } from './store.js'
import { downLab, removeLab } from './teardown.js'
import { emptyLabNote, labNote, newLabNotes, podNetworkNote } from './up-note.js'
import { upLab } from './up.js'
import { loadRelease } from './upstream/load-release.js'

/** Each probe starts a process on the host. */
const probeIntervalMs = 700
/** Through a container engine, that costs several times as much. */
const engineProbeIntervalMs = 2_000

export const hostsProvider: Provider = {
  runtimes: ['hosts'],
  owns: isLab,
  open,
  hasVanished,
  delete: (context, name) => removeLab(context, name).then(() => true),
  async summarize(context, name) {
    const lab = new Lab(context, readLabState(clusterPaths(context.home, name), name))
    const parts = await partsOf(lab)
    return { state: lab.state, parts, controlPlanes: namesOf(lab, 'control-plane').length, workers: namesOf(lab, 'worker').length }
  },
  async up(context, options) {
    const { lab, ...report } = await upLab(context, options)
    const nextSteps = (report.created && !options.saved ? newLabNotes(lab) : '') + (report.needsPodNetwork ? podNetworkNote(lab) : '')
    const note = report.hasKubeconfig ? labNote(lab) + nextSteps : emptyLabNote(lab)
    return { ...report, cluster: lab, renewed: [], nodes: lab.state.hosts, note }
  },
}

/** A lab whose container engine has stopped has no running parts. */
async function partsOf(lab: Lab): Promise<ClusterSummary['parts']> {
  try {
    const [hasGateway, powers] = await Promise.all([isGatewayOn(lab), Promise.all(lab.hosts().map((host) => host.power()))])
    return [{ running: hasGateway, paused: false }, ...powers.map((power) => ({ running: power !== 'off', paused: power === 'paused' }))]
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'EngineUnavailable') return []
    throw error
  }
}

function open(context: LocalContext, name: string): LocalCluster {
  const lab = openLab(context, name)
  const { state, paths } = lab
  const nodes = state.hosts.map((entry) => nodeOf(lab, entry))
  return {
    name,
    state,
    paths,
    runtime: state.runtime,
    driver: driverOf(state),
    internalApiUrl: state.containers && internalApiUrl(state),
    capabilities: capabilitiesOf[state.runtime],
    isNoInit: !state.init,
    isRestoredLab: state.containers?.restored !== undefined,
    loadedVersions: state.loadedReleases?.map(({ version }) => version),
    nodes,
    controlPlanes: namesOf(lab, 'control-plane'),
    workers: namesOf(lab, 'worker'),
    processes: [gatewayProcess],
    apiProcess: gatewayProcess,
    isApiDirect: isApiOnNode(state) && !state.containers?.isApiRelayed,
    imageFallbacks: imageFallbacks(state),
    serviceProcess: gatewayProcess,
    store: labStore(lab),
    node: (node) => nodes.find(({ kindName }) => kindName === node) ?? nodeOf(lab, lab.entry(node)),
    isOn: async (target) => (target === gatewayProcess ? isGatewayOn(lab) : isActive(lab.host(target))),
    status: () => labStatus(context, name),
    monitor: () => ({
      intervalMs: state.containers ? engineProbeIntervalMs : probeIntervalMs,
      probes: async () => labProbes(openLab(context, name)),
      close: () => undefined,
    }),
    logs: (options) => showLabLogs(context, name, options),
    files: () => requireKubeconfig(lab).then(() => lab),
    connect: () => labConnection(lab),
    imageNodes: (names) => labImageNodes(openLab(context, name), names),
    ...(lab.state.settings?.upstream ? { loadRelease: (request, options) => loadRelease(context, name, request, options) } : {}),
    kill: (target) => killTarget(context, name, target),
    stop: (target) => stopTarget(context, name, target),
    start: (target) => startTarget(context, name, target),
    pause: (target) => pauseTarget(context, name, target),
    resume: (target) => resumeTarget(context, name, target),
    addNodes: (addition) => addNodes(context, name, addition),
    removeNode: (node) => removeNode(context, name, node),
    partition: (nodes) => partition(context, name, nodes),
    heal: () => heal(context, name),
    planSave: async (work) => (await import('./saved/save.js')).planSave(openLab(context, name), work),
    down: () => downLab(context, name),
  }
}

function namesOf({ state }: Lab, role: HostRole): string[] {
  return withRole(state.hosts, role).map(({ name }) => name)
}

function nodeOf(lab: Lab, entry: LabHost): LocalNode {
  const { name, settings } = entry
  return {
    name,
    kindName: lab.state.containers?.kindNames && kindNodeName(lab.state.name, entry),
    settings,
    root() {
      const root = lab.host(name).root()
      if (root === undefined) throw onlyOnHosts(lab.state.name, name)
      return root
    },
    logFiles: () => hostLogFiles(lab.host(name)),
    exec: (argv, options) => lab.host(name).exec(argv, options),
    shell: async (script, stdin, timeoutMs) =>
      (await lab.activeHost(name)).must(['sh', '-ec', script], { stdin, ...(timeoutMs ? { timeoutMs } : {}) }),
    command: async (argv, options) => (await lab.activeHost(name)).command(argv, options),
  }
}
