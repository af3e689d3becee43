/** Upgrades one node's control plane to the installed Quorate, and rolls back if a component does not become healthy. */
import { join } from 'node:path'
import type { Container } from '../../../api/types/core-v1.js'
import { QuorateError } from '../../../base/errors.js'
import { phaseLine } from '../../preflight/check.js'
import { kubeletClientBinding } from '../../../manifests/bootstrap-objects.js'
import type { StaticPod } from '../../../manifests/static-pod.js'
import { renew, renewableNames } from '../../certs/renew.js'
import { currentState } from '../../etcd/cluster-state.js'
import { hostSurvey } from '../../etcd/host-survey.js'
import { moveLeader } from '../../etcd/operations.js'
import { saveSnapshot } from '../../etcd/save.js'
import { socketPath } from '../../machine/cri-socket.js'
import { waitForComponent } from '../../machine/wait-for-component.js'
import { manifestDirectory, writePod } from '../../manifests/manifests.js'
import { ensureObjects } from '../../objects/ensure.js'
import { failureOutput, withComponents } from '../../service/components.js'
import { type ManifestChange, wantedManifests } from '../../upgrade/manifests.js'
import { ownerOf, patched } from '../init/context.js'
import { endpointPhase } from '../init/endpoint.js'
import { type Phase, runPhases } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { beginRestart, endRestart, interruptedRollback, rollBack } from './recovery.js'
import { restartImpactOf } from './restart-impact.js'

export const upgradeControlPlanePhase: Phase<UpgradeContext> = {
  name: 'control-plane',
  description: 'Upgrade the control plane',
  when: ({ isControlPlane }) => isControlPlane,
  async run(context) {
    const { print, files, clock, plan } = context
    const changes = manifestChanges(context)
    const directory = `/etc/kubernetes/tmp/quorate-backup-${new Date(clock.now()).toISOString().replaceAll(/[:.]/g, '-')}`
    for (const { path, before } of changes) files.write(join(directory, path.slice(manifestDirectory.length)), before)
    print(`[upgrade/staticpods] Backed up the current manifests to "${directory}"`)
    // The renewed kubelet client certificate depends on this binding, also after a rollback.
    if (context.renewsCertificates) await ensureObjects(await context.client(), [kubeletClientBinding()])
    await transferLeadership(context, changes, directory)
    const rollback = interruptedRollback(files) ?? {
      manifests: Object.fromEntries(changes.map(({ path, before }) => [path, before])),
      launcher: await context.service.launched(),
      certificatesDir: context.cluster.certificatesDir,
    }
    beginRestart(files, rollback)
    if (context.renewsCertificates) await renewAll(context)
    print(`[upgrade/staticpods] Upgrading the control plane on this node to ${plan.target.text}`)
    try {
      // Every component restarts, also if its manifest stays the same, and no old process can answer the health checks below.
      await withComponents(context.service, files, clock).stop()
      for (const { pod } of changes) writePod(files, pod)
      await runPhases([endpointPhase], context)
      await context.service.start()
      for (const { pod } of changes) await waitForPod(context, pod)
    } catch (error) {
      throw await rollBack(context, rollback, error)
    }
    endRestart(files)
  },
}

export function manifestChanges(context: UpgradeContext): ManifestChange[] {
  const { files, changesEtcd, cluster } = context
  return wantedManifests({
    owner: ownerOf(context),
    files,
    ...(changesEtcd && cluster.etcd.local ? { etcdVersion: context.etcdVersion() } : {}),
    patch: (target, pod) => patched(context, target, pod),
  })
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
  if (changes.some(({ path, before, after }) => path.endsWith('/etcd.yaml') && before !== after)) {
    const file = files.locate(join(directory, 'etcd.db'))
    await saveSnapshot(file, options)
    print(`[upgrade/etcd] Saved an etcd snapshot to "${file}"`)
  }
  if (state.leader !== init.nodeRegistration.name || state.quorum.voters === 1) return
  const { to } = await moveLeader(undefined, options)
  print(`[upgrade/etcd] Transferred etcd leadership to ${to}`)
}

async function waitForPod({ clock, print, init, files }: UpgradeContext, { metadata: { name }, spec }: StaticPod): Promise<void> {
  const [container] = (spec as { containers: [Container] }).containers
  const probe = container.readinessProbe ?? container.livenessProbe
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
