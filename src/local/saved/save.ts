/** `quorate save` writes a cluster to one file. */
import { packageVersion } from '../../api/version.js'
import { timestamp } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { pollUntil } from '../../base/poll.js'
import { warning, warningLine } from '../../base/warning.js'
import { type Effort, failUnlessBestEffort } from '../best-effort.js'
import type { LocalCluster } from '../cluster.js'
import { openCluster } from '../clusters.js'
import { kindEntriesOwner } from '../config/kind/context-entries.js'
import type { Work } from '../config/options.js'
import { type LocalContext, withClusterLock } from '../context.js'
import { sourcesWithClaims } from './claim-mounts.js'
import { listOf, type PathInMemory } from './losses.js'
import { formatVersion, invalidField, type Manifest, manifestBytesMax, manifestText, type SavedCluster } from './manifest.js'
import { cannotSave } from './plan.js'
import { apiResponds, type Survey, survey } from './survey.js'
import { neededTrust } from './trust.js'
import { checkTarget, writeSavedCluster } from './writer.js'

export interface SaveReport {
  readonly manifest: Manifest
  readonly sizeBytes: number
  readonly needsTrust: boolean
  /** It is false if the claims are in a mount, so that the file can only replace the cluster. */
  readonly canCopy: boolean
}

const recoveryTimeoutMs = 120_000
const pollMs = 250
const firstFileScript = '[ ! -e "$1" ] || find -H "$1" -type f -print -quit'

export async function saveCluster(context: LocalContext, name: string, path: string, work: Work & Effort): Promise<SaveReport> {
  await checkTarget(path)
  try {
    return await withClusterLock(context, name, () => save(context, openCluster(context, name), path, work))
  } catch (error) {
    if (work.signal.aborted) throw new QuorateError('Interrupted', `interrupted: no file was written, and cluster "${name}" is unchanged`)
    throw error
  }
}

async function save(context: LocalContext, cluster: LocalCluster, path: string, work: Work & Effort): Promise<SaveReport> {
  const { progress, signal } = work
  progress.working('Checking the cluster')
  const plan = await cluster.planSave(work)
  for (const { name, settings } of plan.cluster.nodes)
    for (const { source, target } of settings?.mounts ?? []) progress.done(`Not saving ${source}, which is mounted at ${target} on ${name}`)
  const { losses, ...surveyed } = await surveyOf(cluster, plan.cluster, work)
  const hasKindContext = cluster.state.mergedInto.some((file) => kindEntriesOwner(file, cluster.name) === 'quorate')
  const manifest: Manifest = {
    format: formatVersion,
    savedAt: timestamp(context.clock.now()),
    savedBy: packageVersion,
    name: cluster.name,
    ...(hasKindContext && { kindContext: true }),
    cluster: plan.cluster,
    ...surveyed,
  }
  checkRestorable(cluster.name, manifest)
  await checkMemory(cluster, plan.cluster, losses?.paths ?? [], work)
  for (const each of losses?.warnings ?? []) progress.done(warningLine(each))
  const withClaims = sourcesWithClaims(manifest)
  for (const source of withClaims)
    progress.done(
      warningLine(
        warning(`the claims in ${source} are not saved, so the file can replace cluster "${cluster.name}" but not copy it`, {
          chosenWith: 'extraMounts',
        }),
      ),
    )
  const onProgress = (bytes: number): void => progress.working(`Saving the data (${Math.round(bytes / 2 ** 20)} MiB)`)
  const written = await plan.withParts(async (parts, needs = []) => ({
    sizeBytes: await writeSavedCluster(path, manifest, parts, { signal, onProgress }),
    needsTrust: needs.length > 0 || neededTrust(plan.cluster).length > 0,
  }))
  if (manifest.health) await untilApiIsBack(context, cluster, work)
  return { manifest, ...written, canCopy: withClaims.length === 0 }
}

/** Throws QuorateError if a volume has files that the saved disks would lack. */
async function checkMemory(cluster: LocalCluster, { nodes }: SavedCluster, paths: readonly PathInMemory[], effort: Effort): Promise<void> {
  const lost: string[] = []
  for (const { path, owner, node } of paths)
    for (const { name, power } of nodes) {
      if ((node ?? name) !== name || power === 'off') continue
      // A paused host cannot show that the directory is empty.
      if (power === 'paused' || (await hasFiles(cluster, name, path))) lost.push(`${path} of ${owner}`)
    }
  if (lost.length === 0) return
  const message = `these volumes are in memory, so their files would not come back: ${listOf(lost)}`
  failUnlessBestEffort(effort, new QuorateError('NotSupported', message, { remedy: 'Move them to a directory under /var.' }))
}

/** Returns false for a path that does not exist. Throws QuorateError if the search fails. */
async function hasFiles(cluster: LocalCluster, node: string, path: string): Promise<boolean> {
  const { code, stdout, stderr } = await cluster.node(node).exec(['sh', '-c', firstFileScript, 'sh', path])
  if (stdout !== '' || code === 0) return stdout !== ''
  throw cannotSave(cluster.name, `the search for files in ${path} on ${node} failed: ${stderr.trim()}`, 'Check the node, and try again.')
}

/** The user must not find out during a restore that the file is useless. */
function checkRestorable(name: string, manifest: Manifest): void {
  const text = manifestText(manifest)
  if (Buffer.byteLength(text) > manifestBytesMax)
    throw cannotSave(
      name,
      `its description exceeds ${manifestBytesMax / 2 ** 20} MiB`,
      "Remove large files from the nodes' etc directories.",
    )
  const field = invalidField(JSON.parse(text))
  if (field !== undefined)
    throw cannotSave(
      name,
      `a restore would reject its ${field}`,
      "Check that value in the cluster's cluster.json, or the name of that file.",
    )
}

async function surveyOf(cluster: LocalCluster, saved: Manifest['cluster'], work: Work & Effort): Promise<Partial<Survey>> {
  const { progress, signal } = work
  if (saved.wasStopped) return {}
  // In a lab that was created with --no-init, the user may have just run `init`.
  const hasKubeconfig = await cluster.files().then(Boolean, () => false)
  if (!hasKubeconfig || !(await apiResponds(cluster))) {
    const message = 'the API does not respond, so a restore will not wait for any workload'
    if (hasKubeconfig && saved.kind === 'lab')
      failUnlessBestEffort(
        work,
        new QuorateError('Unreachable', `${message}, and volumes in memory would be lost unnoticed`, {
          remedy: `Run \`quorate status ${cluster.name}\` to find the cause.`,
        }),
      )
    else progress.done(warningLine(warning(message, { changesNoResult: 'the cluster has no volumes with files' })))
    return {}
  }
  return survey(cluster, saved, signal).catch((cause: unknown) => {
    throw new QuorateError('Unreachable', `cannot find out which workloads of cluster "${cluster.name}" are ready: ${messageOf(cause)}`, {
      remedy: `Try again, or run \`quorate down ${cluster.name}\` and save the stopped cluster.`,
      cause,
    })
  })
}

/** After a long freeze, a lab has to elect new leaders. The file is complete, so an interruption only ends the wait. */
async function untilApiIsBack({ clock }: LocalContext, cluster: LocalCluster, { progress, signal }: Work): Promise<void> {
  progress.working('Waiting for the API')
  const polling = { clock, timeoutMs: recoveryTimeoutMs, intervalMs: pollMs, signal }
  if (!(await pollUntil(polling, () => apiResponds(cluster)).catch(() => false)))
    progress.done(
      warningLine(
        warning(`the API does not respond yet. Run \`quorate status ${cluster.name}\` to check it.`, {
          changesNoResult: 'the file is complete',
        }),
      ),
    )
}
