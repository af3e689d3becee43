/** `quorate up --restore`: checks the flags against a saved cluster, and starts it. */
import { QuorateError } from '../../base/errors.js'
import { warning, warningLine } from '../../base/warning.js'
import { findCluster, removeAbandonedCopy } from '../../local/clusters.js'
import type { ClusterSettings } from '../../local/config/layout/settings.js'
import { type ProviderOptions, unsetFields, type Work } from '../../local/config/options.js'
import { fieldsFrom } from '../../local/config/up-options/convert.js'
import { checkNeeds } from '../../local/config/up-options/needs.js'
import { isGiven } from '../../local/config/up-options/option.js'
import { type OptionName, optionsInOrder } from '../../local/config/up-options/table.js'
import type { LocalContext } from '../../local/context.js'
import { type EngineKind, isEngine } from '../../local/engine/engine.js'
import { isAbandonedCopy } from '../../local/incomplete-copy.js'
import type { UpOutcome } from '../../local/providers/provider.js'
import { checkTrust } from '../../local/saved/consent.js'
import type { SavedCluster, SavedLab } from '../../local/saved/manifest.js'
import { restoreNeedsNewCluster } from '../../local/saved/plan.js'
import { withSavedCluster } from '../../local/saved/reader.js'
import { restoreCluster } from '../../local/saved/restore.js'
import { neededTrust } from '../../local/saved/trust.js'
import { binariesFor } from '../../local/upstream/binaries.js'
import { unusedVariables } from '../../local/upstream/choice.js'
import { obtainRelease, resolveRelease } from '../../local/upstream/obtain.js'
import type { UpFlags } from './up-flags.js'
import { chooseLabRelease } from './up-release.js'
import { isInBlock, isPortFree } from '../../local/home/port-allotment.js'
import { type TakenPorts, takenPorts } from '../../local/taken-ports.js'

/** The file decides all others. */
const allowedOptions: readonly OptionName[] = [
  'restore',
  'trust',
  'bestEffort',
  'driver',
  'apiPort',
  'kubeconfig',
  'nodeImage',
  'kubernetesDir',
  'allowLocalPorts',
]

export async function restoreFromFile(context: LocalContext, name: string, file: string, flags: UpFlags, work: Work): Promise<UpOutcome> {
  checkFlags(flags)
  const startsOver = isAbandonedCopy(context, name)
  if (!startsOver && findCluster(context, name)) throw restoreNeedsNewCluster(name)
  return withSavedCluster(file, async (saved) => {
    const { cluster } = saved.manifest
    checkTrust(file, neededTrust(cluster), { ...work, trust: flags.trust })
    const options = await providerOptions(context, name, cluster, flags, work)
    if (cluster.kind === 'lab') work.progress.done("The file's programs run with a node's privileges, as those of an image do")
    if (startsOver && (await removeAbandonedCopy(context, name))) work.progress.done('Deleted the incomplete copy of an earlier command')
    return restoreCluster(context, { ...options, ...work, name, saved })
  })
}

function checkFlags(flags: UpFlags): void {
  const [, other] = optionsInOrder().find(([name, option]) => !allowedOptions.includes(name) && isGiven(option, flags[name])) ?? []
  if (other)
    throw new QuorateError('BadUsage', `${other.flag} conflicts with --restore, because the file describes the cluster`, {
      remedy: `Omit ${other.flag}.`,
    })
}

/** A test matrix that varies the variable would otherwise test the saved version each time. */
function checkPinnedVersion(saved: ClusterSettings['upstream']): void {
  if (!unusedVariables({}, process.env, saved).includes('QUORATE_KUBERNETES_VERSION')) return
  throw new QuorateError('BadUsage', 'QUORATE_KUBERNETES_VERSION does not match the version of the saved cluster', {
    remedy: 'Unset the variable, or restore a cluster that was saved with that version.',
  })
}

type Options = Omit<ProviderOptions, 'name' | keyof Work>

async function providerOptions(context: LocalContext, name: string, cluster: SavedCluster, flags: UpFlags, work: Work): Promise<Options> {
  const taken = takenPorts(context, { name, kubeconfig: flags.kubeconfig, canHaveCopies: true })
  if (flags.apiPort) checkApiPort(flags.apiPort, taken)
  const apiPort = flags.apiPort ?? (await chosenApiPort(cluster, taken, work))
  const common = { ...unsetFields, ...fieldsFrom(flags), apiPort, store: cluster.store, waitMs: flags.wait }
  const version = cluster.settings?.upstream?.version
  if (version === undefined && flags.kubernetesDir !== undefined)
    throw new QuorateError('BadUsage', "--kubernetes-dir has no effect, because the saved cluster runs Quorate's own components", {
      remedy: 'Omit --kubernetes-dir.',
    })
  checkPinnedVersion(cluster.settings?.upstream)
  const request = { version, directory: flags.kubernetesDir ?? (process.env.QUORATE_KUBERNETES_DIR || undefined) }
  const withRelease = (upstream: ClusterSettings['upstream']): Pick<Options, 'layout'> => ({
    layout: { settings: { ...cluster.settings, ...(upstream && { upstream }) } },
  })
  if (cluster.kind === 'lab') {
    checkNeeds(flags, { simulatedPods: false })
    const driver = engineFor(cluster, flags)
    const { upstream, engineInfo } = version === undefined ? {} : await chooseLabRelease(context, request, driver, work)
    return { ...common, runtime: 'hosts', driver, engineInfo, init: cluster.init, offline: cluster.offline, ...withRelease(upstream) }
  }
  if (flags.driver)
    throw new QuorateError('BadUsage', '--driver has no effect, because the saved cluster is simulated', { remedy: 'Omit --driver.' })
  checkNeeds(flags, { engine: false })
  const upstream = version === undefined ? undefined : await resolveRelease(context, request, binariesFor.processes, work)
  if (upstream) await obtainRelease(context, upstream, binariesFor.processes, work)
  return { ...common, runtime: 'sim', ...withRelease(upstream) }
}

function checkApiPort(port: number, taken: TakenPorts): void {
  const owner = taken.ownerOf(port)
  if (owner !== undefined)
    throw new QuorateError(
      'PortBusy',
      `port ${port} belongs to cluster "${owner}", whose context could then lead to the restored cluster`,
      {
        remedy: 'Specify another --api-port, or 0 to choose a free port.',
      },
    )
}

/** Returns the port that the saved cluster got from --api-port, unless another cluster or program has it. */
async function chosenApiPort({ apiPort, portBlock }: SavedCluster, taken: TakenPorts, { progress }: Work): Promise<number | undefined> {
  if (isInBlock(apiPort, portBlock)) return undefined
  if (taken.ownerOf(apiPort) === undefined && (await isPortFree(apiPort))) return apiPort
  const text = `port ${apiPort} is in use, so the API gets another one`
  progress.done(warningLine(warning(text, { changesNoResult: "the new cluster's context has the port that it gets" })))
  return undefined
}

function engineFor({ engine }: SavedLab, { driver }: UpFlags): EngineKind {
  if (driver !== undefined && !isEngine(driver))
    throw new QuorateError('BadUsage', `cannot restore a lab with --driver ${driver}: its hosts need a node image`, {
      remedy: 'Specify --driver docker or --driver podman.',
    })
  const { QUORATE_DRIVER: preferred } = process.env
  return driver ?? (isEngine(preferred) ? preferred : engine)
}
