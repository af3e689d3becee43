/** Checks the options of a new lab and writes its state. Nothing runs yet. */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { timestamp } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { checkPortMappings } from '../../config/layout/port-mappings.js'
import { type NodeSettings, settingsField } from '../../config/layout/settings.js'
import { inZones } from '../../config/layout/zones.js'
import type { ProviderOptions } from '../../config/options.js'
import { checkNeeds } from '../../config/up-options/needs.js'
import type { LocalContext } from '../../context.js'
import { clusterPaths } from '../../home/paths.js'
import { portInUse, type BlockClaim, claimFreeBlock, isPortFree, loadBalancerPort } from '../../home/port-allotment.js'
import { checkInotify } from '../../linux/inotify-needs.js'
import { packageLayer } from '../../linux/namespaces/package-layer.js'
import { checkLabRelease, labMachine } from '../../linux/upstream-needs.js'
import { withUsableApiAddress } from './drivers/containers/api-address.js'
import { planContainers } from './drivers/containers/plan.js'
import { type HostRole, type LabHost, type LabState, planHosts, withRole } from './lab-state.js'
import { Lab } from './lab.js'
import { hostPrograms } from './software/programs.js'
import { markCopyIncomplete } from '../../incomplete-copy.js'
import { isEngine } from '../../engine/engine.js'
import { takenPorts } from '../../taken-ports.js'
import { checkClaims, relativesOf } from './saved/claims.js'
import { loadedReleases, savedHosts, savedLab } from './saved/hosts.js'

const externalEtcdMembers = 3

/** The caller releases the claim after the gateway listens. */
export async function createLab(context: LocalContext, options: ProviderOptions): Promise<{ lab: Lab; claim: BlockClaim }> {
  const { name, offline, init, store = 'stacked', apiPort = 0, driver = 'namespaces' } = options
  if (store === 'embedded')
    throw new QuorateError('BadUsage', 'a lab cannot use the embedded store, because `quorate init` uses etcd', {
      remedy: 'Specify --etcd stacked or --etcd external, or omit the flag.',
    })
  const { settings } = options.layout ?? {}
  if (settings?.upstream) checkLabRelease(settings.upstream.version, await labMachine(context.clock, driver, options.engineInfo))
  checkNeeds(options, { ownComponents: !settings?.upstream })
  const saved = savedLab(options)
  const taken = takenPorts(context, { name, kubeconfig: options.kubeconfig, canHaveCopies: saved !== undefined })
  if (options.saved && isEngine(driver)) await checkClaims(context, driver, options.saved.manifest, options)
  const isCopy = async (): Promise<boolean> =>
    saved !== undefined && isEngine(driver) && (await relativesOf(context, driver, saved)).length > 0
  const hosts = saved ? await savedHosts(saved, { taken, isCopy, progress: options.progress }) : newHosts(options)
  await checkPortMappings(options.layout, driver !== 'namespaces')
  if (apiPort !== 0 && !(await isPortFree(apiPort)))
    throw portInUse(apiPort, 'the API (--api-port)', 'Specify another --api-port, or 0 to choose a free port.')
  checkNeeds(options, { noInit: !init })
  const root = driver === 'namespaces' ? await chooseRoot(context, options) : undefined
  const claim = await claimFreeBlock(clusterPaths(context.home, name).dir, taken.blocks)
  const state: LabState = {
    version: formatOf(options),
    runtime: 'hosts',
    name,
    createdAt: timestamp(context.clock.now()),
    store,
    apiPort: apiPort || loadBalancerPort(claim.block),
    portBlock: claim.block,
    offline,
    init,
    ...(options.hasKindFile || options.kindNames ? { replacesKind: true } : {}),
    ...(root ? { root } : {}),
    hosts,
    mergedInto: [],
    ...settingsField(settings),
    ...(saved?.loadedVersions.length ? { loadedReleases: loadedReleases(saved, settings) } : {}),
  }
  try {
    const containers = driver === 'namespaces' ? undefined : await planContainers(context, driver, state, options)
    const planned = containers ? await withUsableApiAddress(context, { ...state, containers }, options) : state
    const lab = new Lab(context, planned, { isNew: true })
    if (!defersInotifyCheck(lab.state)) await checkInotify(context.clock, lab.state, options)
    if (saved) markCopyIncomplete(context, name)
    lab.save()
    return { lab, claim }
  } catch (error) {
    await claim.release()
    throw error
  }
}

function newHosts(options: ProviderOptions): readonly LabHost[] {
  const { settings, controlPlanes, workers } = options.layout ?? {}
  const plan = (role: HostRole, count: number, nodes: readonly NodeSettings[] = []): LabHost[] =>
    inZones(
      planHosts([], role, count, options.kindNames && options.name).map((host, index) => ({ ...host, ...settingsField(nodes[index]) })),
      settings?.zones,
    )
  const hosts = [
    ...plan('control-plane', options.controlPlanes ?? 3, controlPlanes),
    ...plan('worker', options.workers ?? 2, workers),
    ...plan('etcd', options.store === 'external' ? externalEtcdMembers : 0),
  ]
  return options.init ? withSchedulableLoneNode(hosts) : hosts
}

/** The check takes a container of its own, and one compact node needs few instances. Such a lab is checked only if it fails to start. */
export function defersInotifyCheck({ settings, containers, hosts }: LabState): boolean {
  return settings?.compact === true && containers !== undefined && hosts.length === 1
}

/** Returns the oldest format that can describe the lab. */
function formatOf({ layout, driver = 'namespaces' }: ProviderOptions): LabState['version'] {
  if (driver !== 'namespaces') return 5
  return layout?.settings?.compact ? 4 : 2
}

/** As in kind, the only node of a cluster runs ordinary pods. */
function withSchedulableLoneNode(hosts: readonly LabHost[]): readonly LabHost[] {
  const [first, second] = withRole(hosts, 'control-plane', 'worker')
  if (second) return hosts
  return hosts.map((host) => (host === first ? { ...host, settings: { taints: [], ...host.settings } } : host))
}

async function chooseRoot({ home }: LocalContext, { hostRoot, offline, progress, signal }: ProviderOptions): Promise<LabState['root']> {
  if (hostRoot === undefined) {
    const layer = await packageLayer({ cacheDir: join(home, 'cache'), needs: hostPrograms, offline, progress: progress.done, signal })
    return layer === undefined ? undefined : { layer }
  }
  const stock = resolve(hostRoot)
  if (!['lib/systemd/systemd', 'usr/lib/systemd/systemd'].some((path) => existsSync(join(stock, path))))
    throw new QuorateError('BadUsage', `--host-root ${stock} is not the root of a Linux distribution with systemd`, {
      remedy: 'Create one with `debootstrap --include=systemd,systemd-sysv,dbus trixie DIRECTORY`.',
    })
  return { stock }
}
