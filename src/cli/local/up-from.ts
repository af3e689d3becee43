/** Reads the source of `quorate up --from`, and plans the cluster that holds its copy. It creates no cluster. */
import { isAtRest } from '../../api/at-rest.js'
import { counted } from '../../base/counted.js'
import { escapeLine } from '../../base/terminal-text.js'
import { readFilesForCluster } from '../../copy/read/files.js'
import { seedOf } from '../../copy/seed/seed.js'
import { withSourceRecord } from '../../copy/seed/source-record.js'
import { settingsOf } from '../../copy/seed/settings.js'
import { findCluster, removeAbandonedCopy } from '../../local/clusters.js'
import { copyNeedsNewCluster } from '../../local/config/layout/differences.js'
import type { Work } from '../../local/config/options.js'
import { checkNeeds } from '../../local/config/up-options/needs.js'
import { defaultClusterName, type LocalContext } from '../../local/context.js'
import { isAbandonedCopy } from '../../local/incomplete-copy.js'
import { resolveFrom } from '../from-flag.js'
import { readCopy } from '../read-copy.js'
import type { UpFlags } from './up-flags.js'
import { type UpRequest, upRequest } from './up-request.js'
import { QuorateError } from '../../base/errors.js'
import { reportGaps } from '../../local/copy-gaps.js'
import { isSavedCluster } from '../../local/saved/entries.js'

export async function copyRequest(context: LocalContext, given: string | undefined, flags: UpFlags, work: Work): Promise<UpRequest> {
  const name = given ?? defaultClusterName
  checkFlags(flags)
  await rejectSavedClusters(flags.from ?? [])
  const startsOver = isAbandonedCopy(context, name)
  if (!startsOver && findCluster(context, name)) throw copyNeedsNewCluster(name)
  const source = await resolveFrom(context, { from: flags.from, kubeconfig: flags.kubeconfig }, { unknownCode: 'BadUsage' })
  const copy = source.from
    ? await readFilesForCluster(source.from)
    : await readCopy(context, source, 'quorate-copy', (text) => work.progress.working(text))
  work.signal.throwIfAborted()
  const seed = withSourceRecord(seedOf(copy, { startsAtMs: context.clock.now() }), copy.takenAtMs)
  const { hasNodes, ipFamily, controllers } = settingsOf(seed)
  checkNeeds(flags, { newNodes: !hasNodes || Boolean(flags.workers) })
  work.progress.done(escapeLine(`Read ${counted(copy.objects.length + copy.manifests.length, 'object')} from ${copy.source}`))
  if (!source.from) work.progress.done('Left out ConfigMaps, Secrets, RBAC objects, Leases and custom resources')
  work.progress.done('Replaced the values of environment variables, arguments and third-party annotations with placeholders')
  if (seed.objects.some(isAtRest))
    work.progress.done('Left out the load: autoscalers follow sim.quorate.dev/cpu and sim.quorate.dev/memory in pod templates')
  reportGaps(seed.gaps, { ...work, bestEffort: flags.bestEffort })
  if (startsOver && (await removeAbandonedCopy(context, name))) work.progress.done('Deleted the incomplete copy of an earlier command')
  const workers = flags.workers ?? (hasNodes ? 0 : undefined)
  // The explicit runtime and distribution override the defaults from environment variables.
  const request = await upRequest(context, name, { ...flags, runtime: 'sim', distribution: 'quorate', workers, ipFamily }, undefined, work)
  const components = { 'kube-controller-manager': { args: [{ name: 'controllers', value: ['*', ...controllers].join(',') }] } }
  const settings = { ...request.options.layout?.settings, copy: { hasNodes }, components }
  return { ...request, options: { ...request.options, seed, layout: { settings } } }
}

function checkFlags(flags: UpFlags): void {
  // An empty version or directory selects no release, and gets its own error later.
  const given = { ...flags, kubernetesVersion: flags.kubernetesVersion || undefined, kubernetesDir: flags.kubernetesDir || undefined }
  checkNeeds(given, { ownWorkloads: false, ownTopology: false, anyControlPlane: false })
}

async function rejectSavedClusters(sources: readonly string[]): Promise<void> {
  for (const source of sources)
    if (await isSavedCluster(source))
      throw new QuorateError('BadUsage', `${source} is a saved cluster, from which --from cannot make a simulated copy`, {
        remedy: 'To start it, pass it to --restore instead.',
      })
}
