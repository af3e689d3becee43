/** Saves a lab. All hosts are frozen before the first disk is copied, so the file has the state that a power failure would leave. */
import { join } from 'node:path'
import { QuorateError } from '../../../../base/errors.js'
import { readIfPresent } from '../../../../base/node/files.js'
import { warning, warningLine } from '../../../../base/warning.js'
import { loadBalancerCidr } from '../../../config/layout/components.js'
import { mountProviding } from '../../../config/layout/mount-paths.js'
import { type ClusterSettings, settingsField } from '../../../config/layout/settings.js'
import type { Work } from '../../../config/options.js'
import { portableSettings, type SavedHost, type SavedLab, savedFile, savedServices } from '../../../saved/manifest.js'
import { cannotSave, type SavePlan, useEngineRemedy } from '../../../saved/plan.js'
import type { Disk, FrozenHost, Host } from '../driver.js'
import type { Lab } from '../lab.js'
import { containerSettings, type LabHost } from '../lab-state.js'
import { proxyFile } from '../pull-proxy.js'
import { hasPendingRejoins } from '../recover.js'
import { configurationPaths, withheldPaths, withoutCredentials, withoutRegistryAuth } from './credentials.js'
import { diskPart, labFileNames } from './lab-files.js'
import { layerPath, unpackedLayers } from './layers.js'

/** A copy would share these with the original, or lack them. */
const ownDirectories = ['/etc/kubernetes/pki', '/var/lib/etcd', '/var/lib/containerd', '/var/lib/kubelet/pods']

/** etcd reserves 64 MB of zeros for its next WAL file, and does so again at each start. */
const etcdReserve = '/var/lib/etcd/member/wal/*.tmp'

interface HostPlan {
  readonly saved: SavedHost
  readonly disk: Disk
}

export async function planSave(lab: Lab, work: Work): Promise<SavePlan> {
  checkSavable(lab)
  const plans = await Promise.all(lab.state.hosts.map((entry) => planHost(lab, entry, work)))
  const nodes = plans.map(({ saved }) => saved)
  const isDown = nodes.every(({ power }) => power === 'off')
  return {
    cluster: isDown
      ? {
          ...describe(
            lab,
            nodes.map((node) => ({ ...node, power: 'on' })),
          ),
          wasStopped: true,
        }
      : describe(lab, nodes),
    withParts: (use) =>
      whileFrozen(lab, plans, work, (confirm) =>
        use(
          plans.map(({ saved, disk }) => ({
            name: diskPart(saved.name),
            async *open() {
              const replaced = saved.files.map(({ path }) => `/${path}`)
              yield* disk.archive([...withheldPaths, etcdReserve, ...saved.omittedLayers.map(layerPath), ...replaced])
              if (saved === plans.at(-1)?.saved) await confirm()
            },
          })),
        ),
      ),
  }
}

function checkSavable(lab: Lab): void {
  const { name, containers, init, hosts, needsAddOns } = lab.state
  if (!containers) throw cannotSave(name, "the hosts of --driver namespaces use this machine's own files", useEngineRemedy)
  if (needsAddOns || (init && hosts.some(({ setup }) => setup !== 'done')) || hasPendingRejoins(lab))
    throw cannotSave(name, 'the setup or recovery of a node has not finished', `Run \`quorate up ${name}\` first.`)
  for (const { name: node, settings } of hosts)
    for (const path of ownDirectories) {
      const mount = mountProviding(path, settings?.mounts)
      if (mount)
        throw cannotSave(name, `${node} keeps its ${path} in the mounted ${mount.source}`, 'Create the cluster without that mount.')
    }
}

async function planHost(lab: Lab, { name, role, index, settings }: LabHost, { progress }: Work): Promise<HostPlan> {
  const host = lab.host(name)
  const disk = host.disk?.()
  if (!disk) throw cannotSave(lab.state.name, `${name} has no disk of its own`, useEngineRemedy)
  const { partition } = host
  const power = await host.power()
  // This also leaves little to copy while the host is frozen.
  if (power === 'on') await host.saveRoot?.()
  else {
    const copy = await disk.rootCopy()
    if (!copy) throw cannotSave(lab.state.name, `${name} has no copy of its files yet`, `Run \`${lab.command(`start ${name}`)}\` first.`)
    if (!copy.isComplete)
      progress.done(
        warningLine(
          warning(`${name} is ${power}, so its files outside /var are those of ${copy.savedAt}.`, {
            chosenWith: 'quorate kill, which loses recent writes as a power failure does',
          }),
        ),
      )
  }
  const [services, omittedLayers, found] = await Promise.all([
    power === 'on' ? switchedServices(host) : {},
    power === 'on' ? unpackedLayers(host) : [],
    disk.read([...configurationPaths, ...withheldPaths.filter((path) => !path.includes('*'))]),
  ])
  const cleaned = found.filter((file) => !withheldPaths.includes(file.path) && withoutCredentials(file) !== file.text)
  for (const { path } of [...cleaned, ...found.filter((file) => withheldPaths.includes(file.path) && file.path !== proxyFile)])
    progress.done(`Not saving the credentials in ${path} on ${name}`)
  const files = cleaned.map((file) => savedFile(file.path.slice(1), withoutCredentials(file)))
  return {
    disk,
    saved: { name, role, index, power, ...(partition && { partition }), ...settingsField(settings), services, omittedLayers, files },
  }
}

async function switchedServices(host: Host): Promise<SavedHost['services']> {
  return parseSwitchedServices(await host.must(['systemctl', 'show', '--property=Id,ActiveState,UnitFileState', ...savedServices]))
}

const serviceActions: Partial<Record<string, 'start' | 'stop'>> = { 'enabled inactive': 'stop', 'disabled active': 'start' }

/** Returns the services that a boot would not bring to their current state, from the output of `systemctl show`. */
export function parseSwitchedServices(output: string): SavedHost['services'] {
  const entries = output.split('\n\n').flatMap((unit) => {
    const value = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(unit)?.[1] ?? ''
    const name = savedServices.find((each) => value('Id') === `${each}.service`)
    const action = serviceActions[`${value('UnitFileState')} ${value('ActiveState')}`]
    return name && action ? [[name, action]] : []
  })
  return Object.fromEntries(entries)
}

function describe({ state, paths }: Lab, nodes: readonly SavedHost[]): SavedLab {
  const { engine, architecture, image, prebuiltImage, subnet } = containerSettings(state)
  const { store, portBlock, apiPort, init, offline, loadedReleases = [] } = state
  return {
    kind: 'lab',
    store,
    portBlock,
    apiPort,
    ...portableSettings(state.settings && withoutPatchCredentials(state.settings)),
    init,
    offline,
    engine,
    architecture,
    imageId: image,
    ...(prebuiltImage !== undefined && { prebuiltImage }),
    subnet,
    loadBalancerCidr: loadBalancerCidr('hosts', portBlock),
    loadedVersions: loadedReleases.map(({ version }) => version),
    files: labFileNames.flatMap((name) => {
      const text = readIfPresent(join(paths.dir, name))
      return text === undefined ? [] : savedFile(name, text)
    }),
    nodes,
  }
}

function withoutPatchCredentials(settings: ClusterSettings): ClusterSettings {
  return settings.containerdPatch === undefined ? settings : { ...settings, containerdPatch: withoutRegistryAuth(settings.containerdPatch) }
}

/** `use` calls `confirm` after the last copy. That continues the hosts, and throws if one of them has run in the meantime. */
async function whileFrozen<T>(
  { state }: Lab,
  plans: readonly HostPlan[],
  { progress }: Work,
  use: (confirm: () => Promise<void>) => Promise<T>,
): Promise<T> {
  progress.working('Freezing the nodes')
  const results = await Promise.allSettled(plans.flatMap(({ saved, disk }) => (saved.power === 'on' ? disk.freeze() : [])))
  const frozen: FrozenHost[] = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
  const thaw = async (): Promise<boolean> => (await Promise.all(frozen.map((host) => host.thaw()))).every(Boolean)
  try {
    for (const result of results) if (result.status === 'rejected') throw result.reason
    return await use(async () => {
      if (!(await thaw()))
        throw new QuorateError('SnapshotFailed', `cannot save cluster "${state.name}": a node restarted while it was copied`, {
          remedy: 'Run the command again.',
        })
    })
  } finally {
    await thaw()
  }
}
