/** The phases of `upgrade apply` (first control plane node) and `upgrade node` (all other nodes), in kubeadm's order. */
import { QuorateError } from '../../../base/errors.js'
import { warning } from '../../../base/warning.js'
import { adminBinding, bootstrapTokenObjects } from '../../../manifests/bootstrap-objects.js'
import { readEndpointConfiguration } from '../../endpoint/objects.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { kubeletConfiguration } from '../../kubelet/config.js'
import { ensureObjects } from '../../objects/ensure.js'
import { checkLine, ignoredByUser, isIgnored } from '../../preflight/check.js'
import { timersPhase } from '../../timers/phase.js'
import { thisMachine } from '../../preflight/machine.js'
import { manifestPath } from '../../manifests/manifests.js'
import { markConfigured } from '../../upgrade/progress.js'
import { certificatesOf } from '../init/context.js'
import { uploadConfigPhase, uploadKubeletConfiguration } from '../init/upload.js'
import type { Phase } from '../phase.js'
import { upgradeAddonPhase } from './addon.js'
import type { UpgradeContext } from './context.js'
import { upgradeControlPlanePhase } from './control-plane.js'
import { upgradeKubeletConfigPhase } from './kubelet-config.js'
import { hasConfiguration } from './node-changes.js'

/** Throws QuorateError PreflightFailed if a problem that the user has not ignored blocks the upgrade. */
export async function checkUpgrade(context: UpgradeContext): Promise<void> {
  const { print, plan, force, ignoredErrors } = context
  print('[preflight] Running pre-flight checks')
  const down = plan.nodes.filter(({ role, ready }) => role === 'control-plane' && !ready).map(({ name }) => name)
  const findings = [
    ...plan.errors.map((problem) => ({ id: 'VersionSkew', problem })),
    ...(down.length > 0 ? [{ id: 'ControlPlaneNodesReady', problem: `these control plane nodes are not Ready: ${down.join(', ')}` }] : []),
    ...(await virtualIpFindings(context)),
  ]
  const ignored = force ? ['all'] : ignoredErrors
  for (const { id, problem } of findings)
    print(`\t${isIgnored(id, ignored) ? checkLine(id, warning(problem, ignoredByUser)) : `[ERROR ${id}]: ${problem}`}`)
  if (findings.some(({ id }) => !isIgnored(id, ignored)))
    throw new QuorateError('PreflightFailed', 'the upgrade pre-flight checks failed: nothing was changed', {
      remedy: 'Fix the errors above, or ignore a check with --ignore-preflight-errors=ID.',
    })
}

/** Checks the address only if no node of this cluster can hold it yet. */
async function virtualIpFindings({
  files,
  endpoint,
  isControlPlane,
  plan,
  client,
}: UpgradeContext): Promise<{ id: string; problem: string }[]> {
  const address = endpoint?.virtualIP
  if (!isControlPlane || !address || files.exists(manifestPath('quorate-virtual-ip'))) return []
  const hasPeers = plan.nodes.filter(({ role }) => role === 'control-plane').length > 1
  if (hasPeers && (await readEndpointConfiguration(await client())).virtualIP === address) return []
  const isTaken = await thisMachine(files).isAddressTaken(address)
  return isTaken ? [{ id: 'VirtualIP', problem: `the virtual IP ${address} is already in use by another host` }] : []
}

const preflightPhase: Phase<UpgradeContext> = {
  name: 'preflight',
  description: 'Run upgrade pre-flight checks',
  async run(context) {
    await checkUpgrade(context)
    if (!(await context.confirmed()))
      throw new QuorateError('NotConfirmed', 'upgrade canceled: nothing was changed', {
        remedy: 'Answer "y" at the prompt, or pass --yes.',
      })
  },
}

const uploadPhase: Phase<UpgradeContext> = {
  name: 'upload-config',
  description: 'Upload the kubeadm and kubelet configurations to ConfigMaps',
  phases: (uploadConfigPhase.phases ?? []).map((part) => ({
    ...part,
    run: (context) => (part.name === 'kubelet' ? uploadKubelet(context) : part.run?.(context)),
  })),
}

async function uploadKubelet(context: UpgradeContext): Promise<void> {
  const { kubeletConfig, cluster } = context
  const { merged = kubeletConfiguration(cluster, context.given?.kubelet), given, earlier } = kubeletConfig ?? {}
  await uploadKubeletConfiguration(context, merged, given && { given, earlier })
}

const bootstrapTokenPhase: Phase<UpgradeContext> = {
  name: 'bootstrap-token',
  description: 'Configure bootstrap tokens and cluster-info RBAC rules',
  async run(context) {
    const { print, cluster, init } = context
    const caPem = certificatesOf(context).pemOf('ca')
    const objects = bootstrapTokenObjects({ serverUrl: clusterUrl(cluster, init.localAPIEndpoint), caPem })
    await ensureObjects(await context.client(), [adminBinding(), ...objects])
    print('[bootstrap-token] Configured the cluster-info ConfigMap and the RBAC rules for bootstrap tokens')
  },
}

const upgradeTimersPhase: Phase<UpgradeContext> = {
  ...timersPhase<UpgradeContext>(({ cluster }) => cluster),
  when: ({ isControlPlane }) => isControlPlane,
}

const postUpgradePhase: Phase<UpgradeContext> = {
  name: 'post-upgrade',
  description: 'Report the result and list the nodes that still need an upgrade',
  async run(context) {
    const { print, plan, init, cluster, client, firstEndpointUrl } = context
    const own = plan.nodes.find(({ name }) => name === init.nodeRegistration.name)
    if (own?.needsConfiguration && hasConfiguration(context)) await markConfigured(await client(), own, cluster)
    const left = plan.nodes.filter(({ needsUpgrade, name }) => needsUpgrade && name !== init.nodeRegistration.name).map(({ name }) => name)
    print(`\n[upgrade] SUCCESS! This node was upgraded to ${plan.target.text}.`)
    const install = plan.nodes.some(({ name, version }) => left.includes(name) && version.text !== plan.target.text)
    if (left.length > 0)
      print(
        `[upgrade] ${install ? 'Install this version and run' : 'Run'} "quorate upgrade node" on each remaining node, control plane nodes first: ${left.join(', ')}`,
      )
    if (firstEndpointUrl)
      print(
        `[upgrade] Change the server to ${firstEndpointUrl} in your copies of admin.conf, and in each addon that you installed with this node's address`,
      )
  },
}

export const upgradeApplyPhases: readonly Phase<UpgradeContext>[] = [
  preflightPhase,
  upgradeControlPlanePhase,
  uploadPhase,
  upgradeKubeletConfigPhase,
  bootstrapTokenPhase,
  upgradeAddonPhase,
  upgradeTimersPhase,
  postUpgradePhase,
]

export const upgradeNodePhases: readonly Phase<UpgradeContext>[] = [
  preflightPhase,
  upgradeControlPlanePhase,
  upgradeKubeletConfigPhase,
  upgradeAddonPhase,
  upgradeTimersPhase,
  postUpgradePhase,
]
