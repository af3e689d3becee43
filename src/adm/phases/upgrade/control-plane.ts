/** Upgrades one node's control plane to the installed Quorate, and rolls back if a component does not become healthy. */
import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { fileTimestamp } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { phaseLine } from '../../preflight/check.js'
import { kubeletClientBinding } from '../../../manifests/bootstrap-objects.js'
import type { StaticPod } from '../../../manifests/static-pod.js'
import { renew, renewableNames } from '../../certs/renew.js'
import { virtualIpObjects } from '../../endpoint/objects.js'
import { currentState } from '../../etcd/cluster-state.js'
import { hostSurvey } from '../../etcd/host-survey.js'
import { moveLeader } from '../../etcd/operations.js'
import { saveSnapshot } from '../../etcd/save.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { socketPath } from '../../machine/cri-socket.js'
import { waitForComponent } from '../../machine/wait-for-component.js'
import { waitForEndpoint } from '../../machine/wait-for-endpoint.js'
import { appliedPodPath, recordConfiguration, recordedConfiguration } from '../../manifests/applied.js'
import { ensureObjects } from '../../objects/ensure.js'
import { failureOutput, withComponents } from '../../service/components.js'
import { saveEarlierConfiguration } from '../../upgrade/change.js'
import { setServer } from '../../upgrade/endpoint.js'
import { type ManifestChange, writeManifest } from '../../upgrade/manifests.js'
import { isChanged } from '../../upgrade/names.js'
import { containerOf } from '../../manifests/pod-file.js'
import { digestOf, markNodes } from '../../upgrade/progress.js'
import { certificatesOf, ownerOf } from '../init/context.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { nodeChanges, waitForNewEndpoint } from './node-changes.js'
import { beginRestart, endRestart, rollBack, rollbackOf } from './recovery.js'
import { restartImpactOf } from './restart-impact.js'

export const upgradeControlPlanePhase: Phase<UpgradeContext> = {
  name: 'control-plane',
  description: 'Upgrade the control plane',
  when: ({ isControlPlane }) => isControlPlane,
  async run(context) {
    const { print, files, clock, plan, init, cluster } = context
    const { manifests, names, serverUrl } = nodeChanges(context)
    const renamed = names.filter(isChanged)
    const certificates = certificatesOf(context)
    const directory = `/etc/kubernetes/tmp/quorate-backup-${fileTimestamp(clock.now())}`
    for (const { path } of manifests) if (files.exists(path)) files.write(join(directory, basename(path)), files.read(path) ?? '')
    print(`[upgrade/staticpods] Backed up the current manifests to "${directory}"`)
    await prepareCluster(context, manifests)
    await transferLeadership(context, manifests, directory)
    const rollback = await rollbackOf(context, [
      ...manifests.flatMap(({ path, wanted }) => [path, appliedPodPath(wanted.metadata.name)]),
      ...renamed.flatMap(({ spec }) => [certificates.path(`${spec.file}.key`), certificates.path(`${spec.file}.crt`)]),
    ])
    beginRestart(files, rollback)
    if (context.renewsCertificates) await renewAll(context)
    print(`[upgrade/staticpods] Upgrading the control plane on this node to ${plan.target.text}`)
    try {
      // Every component restarts, also if its manifest stays the same, and no old process can answer the health checks below.
      await withComponents(context.service, files, clock).stop()
      for (const { spec, leaf } of renamed) await certificates.makeLeaf(spec, ownerOf(context), leaf)
      for (const change of manifests) writeManifest(files, change)
      await context.service.start()
      for (const { merged } of manifests) await waitForPod(context, merged)
      if (serverUrl) await waitForNewEndpoint(context, serverUrl, certificates.pemOf('ca'))
    } catch (error) {
      const isSameVersion = plan.nodes.some(({ name, version }) => name === init.nodeRegistration.name && version.text === plan.target.text)
      throw await rollBack(context, rollback, error, isSameVersion)
    }
    // The other kubeconfigs of a control plane node name its own API server.
    if (serverUrl) for (const name of ['admin', 'super-admin'] as const) setServer(files, name, serverUrl)
    recordConfiguration(files, cluster)
    endRestart(files)
    // The only control plane node takes the virtual IP back a moment after its API server is ready, and the next phase connects to it.
    if (context.endpoint?.virtualIP) await waitForEndpoint(clusterUrl(cluster, init.localAPIEndpoint), clock)
  },
}

/** Writes the objects that must exist before the restart. None of them has an effect after a rollback. */
async function prepareCluster(context: UpgradeContext, manifests: readonly ManifestChange[]): Promise<void> {
  const { client, files, plan, previous, cluster, endpoint = {} } = context
  // The renewed kubelet client certificate depends on this binding, also after a rollback.
  if (context.renewsCertificates) await ensureObjects(await client(), [kubeletClientBinding()])
  if (manifests.some(({ current, wanted }) => !current && wanted.metadata.name === 'quorate-virtual-ip'))
    await ensureObjects(await client(), virtualIpObjects(endpoint))
  if (!recordedConfiguration(files) && digestOf(previous) !== digestOf(cluster)) await saveEarlierConfiguration(await client(), previous)
  await markNodes(client, plan, context)
}

async function renewAll(context: UpgradeContext): Promise<void> {
  const { files, print } = context
  for (const name of renewableNames())
    try {
      if (await renew(name, ownerOf(context), files, { hasKubeletClientBinding: true }))
        print(`[upgrade/staticpods] Renewing ${name} certificate`)
    } catch (error) {
      // Only an external CA can renew the certificates that it has signed.
      if (!(error instanceof QuorateError) || error.code !== 'CertificateMissing') throw error
      print(`[upgrade/staticpods] Not renewing ${name} certificate because the CA key is not on this host`)
    }
}

/** Transfers etcd leadership before the local member restarts, so that no write has to wait for an election. */
async function transferLeadership(context: UpgradeContext, changes: readonly ManifestChange[], directory: string): Promise<void> {
  const { cluster, files, clock, print, init } = context
  if (!cluster.etcd.local) return
  const options = hostSurvey({}, files, clock)
  const state = await currentState(options)
  const { problem, warning } = restartImpactOf(state)
  if (problem)
    throw new QuorateError('NoQuorum', problem, { remedy: 'Recover the other members first. Run "quorate etcd status" to check them.' })
  if (warning) print(phaseLine('upgrade/etcd', warning))
  if (changes.some(({ path, current, merged }) => path.endsWith('/etcd.yaml') && !isDeepStrictEqual(current, merged))) {
    const file = files.locate(join(directory, 'etcd.db'))
    await saveSnapshot(file, options)
    print(`[upgrade/etcd] Saved an etcd snapshot to "${file}"`)
  }
  if (state.leader !== init.nodeRegistration.name || state.quorum.voters === 1) return
  const { to } = await moveLeader(undefined, options)
  print(`[upgrade/etcd] Transferred etcd leadership to ${to}`)
}

async function waitForPod({ clock, print, init, files }: UpgradeContext, pod: StaticPod): Promise<void> {
  const { name } = pod.metadata
  const container = containerOf(pod)
  const probe = container?.readinessProbe ?? container?.livenessProbe
  if (!container || !probe) return
  try {
    await waitForComponent({ container, probe, timeout: init.timeouts.upgradeManifests, clock })
  } catch (error) {
    // The rollback replaces the pod, which deletes its log.
    const { criSocket } = init.nodeRegistration
    const hasRuntime = files.kind(socketPath(criSocket)) === 'socket'
    const output = hasRuntime ? await failureOutput(container.name, criSocket, clock).catch(() => undefined) : undefined
    if (output) print(`[upgrade/staticpods] The log of "${name}" ends with:\n${output}`)
    throw error
  }
  print(`[upgrade/staticpods] Component "${name}" upgraded successfully!`)
}
