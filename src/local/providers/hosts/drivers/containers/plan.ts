/** Checks that an engine can run a new lab, and gets the node image. Every check comes before anything is created. */
import { randomBytes } from 'node:crypto'
import type { ProviderOptions } from '../../../../config/options.js'
import type { LocalContext } from '../../../../context.js'
import { Engine, type EngineKind } from '../../../../engine/engine.js'
import { type EngineInfo, engineInfo } from '../../../../engine/info.js'
import { nodeImage } from '../../../../engine/node-image/node-image.js'
import { gatewayProcess } from '../../gateway/config.js'
import { type ContainerSettings, type LabState, withRole } from '../../lab-state.js'
import { containerName } from './container.js'
import { checkEtcdFlags } from './etcd-flags.js'
import { labels } from './inventory.js'
import { checkMemory } from './memory.js'
import { nameTaken, planNetwork, planRestoredNetwork } from './network-plan.js'
import { QuorateError } from '../../../../../base/errors.js'
import { hasKindNodes, type SavedLab } from '../../../../saved/manifest.js'
import { savedLab } from '../../saved/hosts.js'
import { imageForSaved } from './saved-image.js'

export async function planContainers(
  context: LocalContext,
  kind: EngineKind,
  state: LabState,
  options: ProviderOptions,
): Promise<ContainerSettings> {
  const { offline, progress, signal } = options
  const engine = new Engine(kind, context.clock)
  const info = options.engineInfo ?? (await engineInfo(engine))
  const saved = savedLab(options)
  if (saved) checkArchitecture(saved, kind, info)
  checkMemory(kind, info, state)
  const containers = await engine.lines(['ps', '--all', '--format={{.Names}} {{.Labels}}'])
  const existing = containers.map((line) => line.split(' ')[0])
  // Docker prints a label as NAME=VALUE, and Podman as NAME:VALUE.
  const ofOtherLabs = containers.flatMap((line) => line.split(labels.subnet)[1]?.match(/[\d.]+\/24/)?.[0] ?? [])
  const kindNames = saved ? hasKindNodes(state.hosts) || undefined : options.kindNames
  const names = [...state.hosts.map(({ name }) => name), gatewayProcess].map((part) => containerName(state, { kindNames }, part))
  const taken = names.find((name) => existing.includes(name))
  if (taken) throw nameTaken(engine, 'container', taken)
  const network = saved
    ? await planRestoredNetwork(engine, state, { subnet: saved.subnet, kindNames }, ofOtherLabs)
    : await planNetwork(engine, state, options, ofOtherLabs)
  const variant = state.settings?.compact ? 'compact' : 'full'
  const imageOptions = { architecture: info.architecture, variant, prebuilt: options.nodeImage, offline, progress, signal } as const
  const provide = (prebuilt: string | undefined): Promise<string> => nodeImage(context, engine, { ...imageOptions, prebuilt })
  const { image, prebuiltImage } = saved
    ? await imageForSaved(engine, saved, { ...imageOptions, trust: options.trust, bestEffort: options.bestEffort }, provide)
    : { image: await provide(options.nodeImage), prebuiltImage: options.nodeImage }
  if (!saved) await checkEtcdFlags(engine, image, state.settings)
  return {
    engine: kind,
    engineId: info.id,
    id: randomBytes(6).toString('hex'),
    architecture: info.architecture,
    image,
    prebuiltImage,
    kindNames,
    ...network,
    ...(saved ? { restored: { formerAddresses: {} } } : {}),
    ...(needsNoBalancer(state, options) ? { nodeApiPort: state.apiPort } : {}),
    missingCapabilities: await missingCapabilities(engine, info, image),
  }
}

function checkArchitecture({ architecture }: SavedLab, kind: EngineKind, info: EngineInfo): void {
  if (architecture !== info.architecture)
    throw new QuorateError('NotSupported', `cannot restore a lab for ${architecture}: ${kind} runs on ${info.architecture}`, {
      remedy: `Use an engine on an ${architecture} machine, or prepare and save the cluster again on ${info.architecture}.`,
    })
}

/** A second control plane node moves the API to another port, which must not happen to one that the user has chosen. */
function needsNoBalancer({ settings, hosts }: LabState, { apiPort }: ProviderOptions): boolean {
  return settings?.compact === true && withRole(hosts, 'control-plane').length === 1 && !apiPort && settings.apiAddress === undefined
}

/** An engine that runs in a sandbox may lack this capability, and then fails to start a container that asks for it. */
async function missingCapabilities(engine: Engine, { dockerVersion = '' }: EngineInfo, image: string): Promise<string[]> {
  // From this version, "ALL" means the capabilities that Docker has.
  if (Number.parseInt(dockerVersion, 10) >= 23) return []
  // Setting up a network, even an empty one, would take most of the time.
  const { code, stderr } = await engine.run(['run', '--rm', '--network=host', '--cap-add=SYS_RESOURCE', image, 'true'])
  // Newer versions of Docker know that they lack it, and reject even a request to drop it.
  return code === 0 || stderr.includes('not available in the current environment') ? [] : ['SYS_RESOURCE']
}
