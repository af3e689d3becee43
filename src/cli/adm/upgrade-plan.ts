/** `quorate upgrade plan` shows which nodes need an upgrade, in which order, and whether anything blocks it. */
import type { Command } from 'commander'
import { isCompactNode } from '../../adm/compact/node.js'
import type { ClusterConfiguration } from '../../adm/config/types.js'
import { kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { installedEndpoint } from '../../adm/machine/installed.js'
import { type NodeFiles, nodeFiles } from '../../adm/machine/node-files.js'
import { clusterConfigurationText } from '../../adm/objects/kubeadm-config.js'
import { upgradePlanOutput } from '../../adm/output/objects.js'
import { ignoredByUser, isIgnored } from '../../adm/preflight/check.js'
import { componentUnits } from '../../adm/service/component-units.js'
import { readChange } from '../../adm/upgrade/change.js'
import { readUpgradeSettings, type UpgradeSettings } from '../../adm/upgrade/configuration.js'
import { assertNoConflicts, changedKindsLines } from '../../adm/upgrade/edits.js'
import { cannotApply } from '../../adm/upgrade/fixed-settings.js'
import { buildWarnings, planUpgrade, type UpgradePlan } from '../../adm/upgrade/plan.js'
import { ignoreNotFound } from '../../api/status.js'
import { gitVersion, kubernetesVersion, releaseVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { warning } from '../../base/warning.js'
import { withExamples } from '../../component-base/help-examples.js'
import { configOption, addIgnoredOptions, ignoredErrorsOption, readText } from './options.js'
import { formatOption, objectsText, type OutputFormat, printWarning } from './output.js'

interface PlanFlags extends UpgradeSettings {
  readonly config?: string
  readonly kubeconfig?: string
  readonly output: OutputFormat
}

type ShowPlan = (change: { readonly plan: UpgradePlan; readonly cluster?: ClusterConfiguration }, lines: readonly string[]) => void
/** Checks the upgrade of this control plane node, and shows the plan with the lines that describe the node's changes. */
type NodePreview = (flags: UpgradeSettings & { readonly kubeconfig?: string }, show: ShowPlan) => Promise<void>

/** `command` must already have --kubeconfig and --print-config. */
export function addUpgradePlan(command: Command, onNode: NodePreview): void {
  // This flag has no effect, because the plan does not cover etcd.
  addIgnoredOptions(command, '--etcd-upgrade <bool>')
    .argument(
      '[version]',
      `Kubernetes version to upgrade to. It must be the version that the installed Quorate provides (default: ${kubernetesVersion})`,
    )
    .addOption(configOption())
    .addOption(ignoredErrorsOption())
    .addOption(formatOption())
    .action((version: string | undefined, flags: PlanFlags) => showPlan(version, flags, onNode))
  withExamples(command, [
    ['quorate upgrade plan', 'Plan the upgrade on a control plane node after you install the new version of Quorate on it'],
  ])
}

async function showPlan(version: string | undefined, { config, output, ...flags }: PlanFlags, onNode: NodePreview): Promise<void> {
  const settings = config === undefined ? {} : readUpgradeSettings(readText(config), config, 'plan', printWarning)
  assertOwnVersion(version ?? settings.kubernetesVersion)
  const merged = { ...settings, ...flags }
  const { printConfig, ignorePreflightErrors = [], kubeconfig, configuration } = merged
  const show: ShowPlan = ({ plan, cluster }, lines) => {
    buildWarnings(plan).forEach(printWarning)
    if (printConfig && cluster) console.error(clusterConfigurationText(cluster))
    if (output === 'text') console.log([...lines, planText(plan)].join('\n'))
    else process.stdout.write(objectsText([upgradePlanOutput(plan)], output))
    if (plan.errors.length > 0 && !isIgnored('VersionSkew', ignorePreflightErrors))
      throw new QuorateError('PreflightFailed', `cannot upgrade to ${gitVersion}:\n  ${plan.errors.join('\n  ')}`, {
        remedy: 'Fix the cause, or pass --ignore-preflight-errors=VersionSkew.',
      })
    for (const problem of plan.errors) printWarning(warning(problem, ignoredByUser))
  }
  const files = nodeFiles()
  // Another kubeconfig may be for another cluster than this node's.
  const path = kubeconfig ?? kubeconfigPath('admin')
  if (path === kubeconfigPath('admin') && hasUpgradableControlPlane(files)) return onNode(merged, show)
  const client = clusterClient(files, [path])
  try {
    const plan = await planUpgrade(client, gitVersion)
    const change = readChange({ client, files, plan, node: undefined, given: configuration, changesCluster: true })
    // A local cluster of processes stores no configuration.
    const found = await (printConfig ? change : ignoreNotFound(change))
    if (found?.rejectedChanges.length) throw cannotApply(found.rejectedChanges)
    assertNoConflicts([found?.kubeletConfig ?? [], found?.proxyConfig ?? []].flat())
    show(
      found ?? { plan },
      changedKindsLines(found?.changedKinds).map((line) => `[upgrade/config] ${line}`),
    )
  } finally {
    await client.close()
  }
}

/** Only root can read the manifests. */
function hasUpgradableControlPlane(files: NodeFiles): boolean {
  return process.getuid?.() === 0 && installedEndpoint(files) !== undefined && !isCompactNode(files) && componentUnits(files).length === 0
}

export function planText({ target, cluster, nodes }: UpgradePlan): string {
  const pending = nodes.filter(({ needsUpgrade }) => needsUpgrade)
  const first = pending.find(({ role }) => role === 'control-plane')
  const command = (name: string) => (name === first?.name ? `quorate upgrade apply ${kubernetesVersion}` : 'quorate upgrade node')
  const ordered = pending.toSorted((a, b) => Number(a.role === 'worker') - Number(b.role === 'worker'))
  const unconfigured = ordered.filter((node) => node.needsConfiguration || node.needsKubeletConfiguration).map(({ name }) => name)
  return [
    `[upgrade/versions] Cluster version: ${escapeLine(cluster.text)}`,
    `[upgrade/versions] Installed Quorate version: ${target.text}`,
    '',
    ...(pending.length === 0
      ? ['All nodes are up to date. There is nothing to upgrade.']
      : [
          table([
            ['NODE', 'ROLE', 'CURRENT', 'TARGET', 'COMMAND'],
            ...ordered.map(({ name, role, version }) => [name, role, version.text, target.text, command(name)]),
          ]),
          '',
          ...(unconfigured.length > 0 ? [`These nodes still need the changed configuration: ${unconfigured.join(', ')}`] : []),
          'Upgrade one node at a time, in this order. On each node, install this version of Quorate and then run the command shown.',
        ]),
  ].join('\n')
}

/** Only the installed version can be applied. */
export function assertOwnVersion(version: string | undefined): void {
  if (version === undefined || [gitVersion, releaseVersion, kubernetesVersion].includes(version.replace(/^v?/, 'v'))) return
  throw new QuorateError('BadUsage', `cannot upgrade to ${version}: the installed Quorate provides ${gitVersion}`, {
    remedy: 'Omit the version, or install the Quorate release that provides it. See docs/guides/installing.md.',
  })
}
