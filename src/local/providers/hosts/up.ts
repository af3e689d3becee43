/** `quorate up --runtime hosts`: creates a lab or starts its stopped parts, and waits until it is usable. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { scaled } from '../../../base/timeout-scale.js'
import { warning, warningLine } from '../../../base/warning.js'
import { addOnObjects, createObjects } from '../../api/objects.js'
import { writeContext } from '../../api/user-kubeconfig.js'
import { layoutDifferences, clusterDiffers, flagDifferences } from '../../config/layout/differences.js'
import { checkControlPlaneCount, type ProviderOptions } from '../../config/options.js'
import { clusterUnknown, type LocalContext, withClusterLock } from '../../context.js'
import { forgetInterruptedAdditions } from '../../home/addition-record.js'
import { parseState } from '../../home/cluster-state.js'
import { clusterPaths } from '../../home/paths.js'
import { checkEgress } from '../../linux/egress.js'
import { checkInotify } from '../../linux/inotify-needs.js'
import { allSettled } from './all-settled.js'
import { moveApiToGateway } from './api-move.js'
import { bootHosts } from './boot.js'
import { refreshKubeconfigAfterBoot } from './boot-renewal.js'
import { bootstrap } from './bootstrap.js'
import { installServices } from './control-plane-services/install.js'
import { createLab, defersInotifyCheck } from './create.js'
import { withPower } from './driver.js'
import { isApiOnNode } from './drivers/containers/internal-api.js'
import { checkMachine } from './drivers/namespaces/driver.js'
import { updateEtcdProbes } from './etcd-commands.js'
import { assertNoneFenced } from './fenced.js'
import { gatewayProcess } from './gateway/config.js'
import { warnOfFallbacks } from './image-fallbacks.js'
import { connectToLab, refreshKubeconfig } from './kubeconfig.js'
import { driverOf, isLab, withRole } from './lab-state.js'
import { type Lab, openLab } from './lab.js'
import { bootLate, hostsToBootDuringInit } from './late-boot.js'
import { ensureGateway, ensureNetwork } from './network.js'
import { needsPodNetwork, untilReady } from './ready.js'
import { rejoinPending } from './recover.js'
import { untilServicesWork } from './services-ready.js'
import { migrateSharedTokens } from './shared-tokens.js'
import { removeLab } from './teardown.js'
import { mountWarnings } from './user-mounts.js'
import { restoreNeedsNewCluster } from '../../saved/plan.js'
import type { SavedSource } from '../../saved/reader.js'

export interface LabReport {
  readonly lab: Lab
  readonly created: boolean
  readonly started: readonly string[]
  /** Whether this command ran `init` or `join`. */
  readonly bootstrapped: boolean
  /** False until the user has run `init` in a lab that was created with `--no-init`. */
  readonly hasKubeconfig: boolean
  /** Whether the user has yet to install the pod network of a lab that was created with `--no-pod-network`. */
  readonly needsPodNetwork: boolean
}

export async function upLab(context: LocalContext, options: ProviderOptions): Promise<LabReport> {
  const { name, waitMs, progress, signal } = options
  checkControlPlaneCount(options, options.store ?? 'stacked')
  await checkDriver(context, options)
  const report = await withClusterLock(context, name, () => openAndStart(context, options))
  const { lab, bootstrapped } = report
  // A command that only restarts the lab leaves this to the user's `up`.
  if (!options.mustExist) checkEgress(lab.paths.run, name, options)
  // The caller waits for the parts that worked when the lab was saved.
  if (options.saved) return report
  if (!lab.state.init || waitMs === 0) {
    await assertNoneFenced(lab)
    return report
  }
  const nodes = lab.hosts('control-plane', 'worker').filter((host) => host.partition === undefined)
  try {
    await untilReady(lab, { nodes, systemPods: bootstrapped, waitMs, progress, signal, assertPossible: () => assertNoneFenced(lab) })
    // The kubelet of a fenced node can be Ready through another node's API server.
    await assertNoneFenced(lab)
    if (!report.created) await migrateSharedTokens(lab)
    if (!bootstrapped && !report.needsPodNetwork) await untilServicesWork(lab, { nodes, waitMs, progress, signal })
  } catch (error) {
    if (signal.aborted) throw new QuorateError('Interrupted', `interrupted: cluster "${name}" is running, but may not be Ready yet`)
    await warnOfInotify(lab, options)
    throw error
  }
  progress.done(`All nodes ${report.needsPodNetwork ? 'have registered' : 'are Ready'} (${nodes.length})`)
  return report
}

/** The engine of a new lab is checked when the lab's size is known. */
async function checkDriver(context: LocalContext, { name, hostRoot, driver = 'namespaces' }: ProviderOptions): Promise<void> {
  if (isLab(clusterPaths(context.home, name))) {
    const lab = openLab(context, name)
    await lab.driver.check(lab.state.hosts)
  } else if (driver === 'namespaces') {
    const alternative = '\nOr start Docker or Podman, and add --driver docker or --driver podman.'
    checkMachine(hostRoot !== undefined, hostRoot === undefined ? alternative : '')
  }
}

async function openAndStart(context: LocalContext, options: ProviderOptions): Promise<LabReport> {
  const { name, signal } = options
  const exists = isLab(clusterPaths(context.home, name))
  if (!exists && options.mustExist) throw clusterUnknown(context, name)
  if (options.saved && parseState(clusterPaths(context.home, name)) !== undefined) throw restoreNeedsNewCluster(name)
  // Another command may have created the cluster while this one waited for the lock.
  if (!exists && parseState(clusterPaths(context.home, name)) !== undefined) throw clusterDiffers(name, ['--runtime is not hosts'])
  const { lab, claim } = exists ? { lab: openLab(context, name), claim: undefined } : await createLab(context, options)
  if (exists) checkUnchanged(lab, options)
  try {
    const report = await (options.saved ? restore(lab, options.saved, options) : start(lab, options))
    await warnOfFallbacks(lab, options)
    return { lab, created: !exists, ...report }
  } catch (error) {
    if (!signal.aborted) {
      await warnOfInotify(lab, options)
      throw error
    }
    if (!exists) await removeLab(context, name)
    const outcome = exists ? `run \`quorate up ${name}\` to continue` : 'the new cluster has been deleted'
    throw new QuorateError('Interrupted', `interrupted: ${outcome}`)
  } finally {
    await claim?.release()
  }
}

/** Runs the check that `createLab` has deferred. It must not hide the error that it may explain. */
async function warnOfInotify({ context, state }: Lab, options: ProviderOptions): Promise<void> {
  if (!defersInotifyCheck(state)) return
  await checkInotify(context.clock, state, options).catch((error: unknown) => {
    if (error instanceof QuorateError && error.code === 'RuntimeMissing')
      options.progress.done(warningLine(warning(`${error.message}. ${error.remedy}`, { changesNoResult: 'the command fails anyway' })))
  })
}

async function start(lab: Lab, options: ProviderOptions): Promise<Omit<LabReport, 'lab' | 'created'>> {
  const { progress, signal } = options
  if (!lab.isNew) await lab.driver.recover?.(lab.state.hosts, options)
  progress.working(lab.distribution.bootMessage)
  await ensureNetwork(lab)
  // New compact nodes pull no images. Their gateway starts during `init`, which keeps only one CPU busy.
  const defersGateway = lab.isNew && lab.state.settings?.compact === true
  // The gateway finds out whether a node's port reaches this machine, so that node must be running.
  const followsHosts = !defersGateway && isApiOnNode(lab.state)
  let startedGateway = defersGateway || (!followsHosts && (await ensureGateway(lab)))
  const booted = (await withPower(lab.hosts(), 'off')).map((host) => host.name)
  const late = hostsToBootDuringInit(lab)
  const early = lab.hosts().filter(({ name }) => !late.some((host) => host.name === name))
  await bootHosts(lab, early)
  if (followsHosts) startedGateway = await ensureGateway(lab)
  // An interrupted `node add` may have left this to do.
  await moveApiToGateway(lab, progress)
  const started = early.flatMap(({ name }) => (booted.includes(name) ? name : []))
  progress.done(started.length === 0 ? 'All hosts are already running' : `Started hosts: ${started.join(', ')}`)
  for (const host of early) for (const each of await mountWarnings(lab, host)) progress.done(warningLine(each))
  signal.throwIfAborted()
  if (!lab.isNew) await updateEtcdProbes(lab, booted)
  await rejoinPending(lab, progress)
  forgetInterruptedAdditions(lab.paths, lab.context.platform)
  if (lab.state.init && lab.state.hosts.some(({ setup }) => setup !== 'done')) lab.save({ needsAddOns: true })
  const bootstrapped = lab.state.needsAddOns === true
  if (defersGateway) {
    const lateBoot = bootLate(lab, late, progress)
    await allSettled([lateBoot, bootstrap(lab, options, lateBoot), ensureGateway(lab)])
  } else if (bootstrapped) await bootstrap(lab, options)
  // `init` has just returned the credentials of a new lab.
  const hasKubeconfig = (lab.isNew && bootstrapped && existsSync(lab.paths.kubeconfig)) || (await refreshKubeconfigAfterBoot(lab, booted))
  if (hasKubeconfig) await writeContext(lab.context, lab, options.kubeconfig)
  if (bootstrapped) {
    await createAddOns(lab, options)
    // The state is read again, because `writeContext` has changed it.
    openLab(lab.context, lab.state.name).save({ needsAddOns: undefined })
  }
  await installServices(lab, options)
  return {
    started: [...(startedGateway ? [gatewayProcess] : []), ...booted],
    bootstrapped,
    hasKubeconfig,
    needsPodNetwork: await needsPodNetwork(lab),
  }
}

async function restore(lab: Lab, saved: SavedSource, options: ProviderOptions): Promise<Omit<LabReport, 'lab' | 'created'>> {
  const { restoreHosts } = await import('./saved/restore.js')
  const booted = await restoreHosts(lab, saved, options)
  options.signal.throwIfAborted()
  const hasKubeconfig = await refreshKubeconfig(lab)
  if (hasKubeconfig) await writeContext(lab.context, lab, options.kubeconfig)
  return { started: [gatewayProcess, ...booted], bootstrapped: false, hasKubeconfig, needsPodNetwork: await needsPodNetwork(lab) }
}

const addOnTimeoutMs = 120_000

async function createAddOns(lab: Lab, { signal, hasKindFile }: ProviderOptions): Promise<void> {
  const client = connectToLab(lab)
  const limited = AbortSignal.any([signal, AbortSignal.timeout(scaled(addOnTimeoutMs))])
  try {
    await createObjects(lab.context, client, [...lab.distribution.addOns(), ...addOnObjects(lab.state.settings, hasKindFile)], limited)
  } finally {
    await client.close()
  }
}

function checkUnchanged({ state }: Lab, options: ProviderOptions): void {
  const differences = flagDifferences({
    runtime: [options.runtime, state.runtime],
    driver: [options.driver, driverOf(state)],
    nodeImage: [options.nodeImage, state.containers?.prebuiltImage ?? 'not set'],
    subnet: [options.subnet, state.containers?.subnet],
    controlPlanes: [options.controlPlanes, withRole(state.hosts, 'control-plane').length],
    workers: [options.workers, withRole(state.hosts, 'worker').length],
    etcd: [options.store, state.store],
    apiPort: [options.apiPort || undefined, state.apiPort],
    hostRoot: [options.hostRoot && resolve(options.hostRoot), state.root && 'stock' in state.root ? state.root.stock : 'not set'],
  })
  if (options.offline && !state.offline) differences.push('it was created without --offline')
  if (!options.init && state.init) differences.push('it was created without --no-init')
  const nodes = { controlPlanes: withRole(state.hosts, 'control-plane'), workers: withRole(state.hosts, 'worker') }
  differences.push(...layoutDifferences(options.layout, { ...state, ...nodes }))
  if (differences.length > 0) throw clusterDiffers(state.name, differences)
}
