/** `quorate upgrade` upgrades a cluster to the installed version of Quorate, one node at a time. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { defaultInit } from '../../adm/config/defaults.js'
import { reviewUpgrade } from '../../adm/config/review/stored.js'
import { kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { machineEtcd, machineFacts } from '../../adm/machine/facts.js'
import { withHostLock } from '../../adm/machine/host-lock.js'
import { installedNode } from '../../adm/machine/installed.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { clusterConfigurationText } from '../../adm/objects/kubeadm-config.js'
import { readPatches } from '../../adm/patches/patches.js'
import { findPhase, type Phase, runPhases, runsPhase } from '../../adm/phases/phase.js'
import type { UpgradeContext } from '../../adm/phases/upgrade/context.js'
import { changeLines, hasConfiguration, upgradeChanges } from '../../adm/phases/upgrade/node-changes.js'
import { recoverNode, type UpgradedNode } from '../../adm/phases/upgrade/recovery.js'
import { checkUpgrade, upgradeApplyPhases, upgradeNodePhases } from '../../adm/phases/upgrade/upgrade.js'
import { kubeletService } from '../../adm/service/choose.js'
import { componentUnits } from '../../adm/service/component-units.js'
import { readChange } from '../../adm/upgrade/change.js'
import { type UpgradeSettings, readUpgradeSettings } from '../../adm/upgrade/configuration.js'
import { differences } from '../../adm/upgrade/edits.js'
import { buildWarnings, planUpgrade, planWorkerUpgrade } from '../../adm/upgrade/plan.js'
import { gitVersion, kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import { parseBool } from '../../base/parse-bool.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import { withExamples } from '../../component-base/help-examples.js'
import { askConfirmation } from './confirm.js'
import { configOption, dryRunOption, addIgnoredOptions, ignoredErrorsOption, listOption, patchesOption, readText } from './options.js'
import { printWarning } from './output.js'
import { addPhases } from './phase-commands.js'
import { addUpgradePlan, assertOwnVersion, planText } from './upgrade-plan.js'
import { isCompactNode } from '../../adm/compact/node.js'

interface UpgradeFlags extends UpgradeSettings {
  readonly config?: string
  readonly kubeconfig?: string
  readonly yes?: true
  /** Set for `upgrade node`. */
  readonly isNodeOnly?: true
  /** Set for `upgrade VERB phase`. */
  readonly onlyPhase?: string
}

export function addUpgrade(program: Command): void {
  const upgrade = program
    .command('upgrade')
    .description('Upgrade a cluster to the installed version of Quorate, or apply a changed configuration')
  addUpgradePlan(
    withVersionFlags(upgrade.command('plan').description('Show which nodes need an upgrade and whether anything blocks it')),
    (flags, show) =>
      withContext({ ...flags, dryRun: true }, async (context) => show(context, changeLines(context, await upgradeChanges(context)))),
  )
  const diff = onCluster(upgrade.command('diff').description('Show how an upgrade would change this node and the addons'))
    .addOption(configOption())
    .addOption(patchesOption())
    .action((flags: UpgradeFlags) =>
      withContext({ ...withConfiguration(flags, 'apply'), dryRun: true }, async (context) => {
        const changes = await upgradeChanges(context)
        for (const line of changeLines(context, changes)) console.error(line)
        process.stdout.write(differences([...changes.manifests, ...changes.others]))
      }),
    )
  withExamples(diff, [['quorate upgrade diff', 'Preview the changes on a control plane node']])
  const apply = withAllPhaseFlags(
    withVersionFlags(
      upgrade.command('apply').description('Upgrade the first control plane node, the cluster configuration and the addons'),
    ),
  )
    .argument(
      '[version]',
      `Kubernetes version to upgrade to. It must be the version that the installed Quorate provides (default: ${kubernetesVersion})`,
    )
    .option('-y, --yes', 'Skip the confirmation prompt')
    .option('-f, --force', 'Skip the confirmation prompt and ignore all pre-flight errors')
    .action((version: string | undefined, flags: UpgradeFlags) => {
      return run(upgradeApplyPhases, withConfiguration(version === undefined ? flags : { ...flags, kubernetesVersion: version }, 'apply'))
    })
  withExamples(apply, [
    [
      `quorate upgrade apply ${kubernetesVersion}`,
      'Upgrade the first control plane node after you install the new version of Quorate on it',
    ],
    ['quorate upgrade apply --config cluster.yaml', 'Apply a changed configuration, such as new certSANs, flags or kubelet settings'],
    ['quorate upgrade apply --dry-run', 'Show what the upgrade would change'],
  ])
  const node = withAllPhaseFlags(
    onCluster(upgrade.command('node').description('Upgrade an additional control plane node or a worker node')),
  ).action((flags: UpgradeFlags) => run(upgradeNodePhases, { ...withConfiguration(flags, 'node'), yes: true }))
  withExamples(node, [
    ['quorate upgrade node', 'Upgrade this node after "quorate upgrade apply" has finished on the first control plane node'],
  ])
  const phasesOf = (phases: readonly Phase<UpgradeContext>[], verb: 'apply' | 'node') => ({
    withFlags: (command: Command) => withUpgradeFlags(onCluster(command)),
    run: (path: string, words: readonly string[], flags: UpgradeFlags) => {
      if (words.length > 0)
        throw new QuorateError('BadUsage', `unknown subphase or argument "${words.join(' ')}" for "upgrade ${verb} phase ${path}"`)
      return run([findPhase(phases, path)], { ...withConfiguration(flags, verb), yes: true, onlyPhase: path })
    },
  })
  addPhases(apply, upgradeApplyPhases, phasesOf(upgradeApplyPhases, 'apply'))
  addPhases(node, upgradeNodePhases, phasesOf(upgradeNodePhases, 'node'))
}

function onCluster(command: Command): Command {
  return command.option(
    '--kubeconfig <file>',
    `Kubeconfig file for connecting to the cluster (default: ${kubeconfigPath('admin')}, or kubelet.conf when upgrading a worker)`,
  )
}

/** Adds the flags of `plan` and `apply`. kubeadm's version selection flags are ignored, because only the installed version is available. */
function withVersionFlags(command: Command): Command {
  return addIgnoredOptions(onCluster(command), '--allow-experimental-upgrades', '--allow-release-candidate-upgrades').option(
    '--print-config',
    'Also print the ClusterConfiguration',
  )
}

function withAllPhaseFlags(command: Command): Command {
  return withUpgradeFlags(command).addOption(listOption('--skip-phases <phases>', 'Comma-separated phases to skip, such as addon/coredns'))
}

function withUpgradeFlags(command: Command): Command {
  const truth = (flags: string, description: string) => new Option(flags, `${description} (default: true)`).argParser(boolean)
  return command
    .addOption(configOption())
    .addOption(truth('--certificate-renewal <bool>', 'Whether to renew the certificates of this control plane node'))
    .addOption(truth('--etcd-upgrade <bool>', 'Whether to upgrade the etcd static Pod'))
    .addOption(patchesOption())
    .addOption(dryRunOption())
    .addOption(ignoredErrorsOption())
}

function boolean(text: string): boolean {
  const value = parseBool(text)
  if (value === undefined) throw new InvalidArgumentError('Specify true or false.')
  return value
}

/** Merges the configuration file into the flags. Flags take precedence. */
function withConfiguration(flags: UpgradeFlags, verb: 'apply' | 'node'): UpgradeFlags {
  const settings = flags.config === undefined ? {} : readUpgradeSettings(readText(flags.config), flags.config, verb, printWarning)
  return { ...settings, ...flags, ...(verb === 'node' ? { isNodeOnly: true } : {}) }
}

async function run(phases: readonly Phase<UpgradeContext>[], flags: UpgradeFlags): Promise<void> {
  assertOwnVersion(flags.kubernetesVersion)
  const runs = (path: string): boolean => runsPhase(path, { phase: flags.onlyPhase, skipPhases: flags.skipPhases ?? [] })
  const work = async (context: UpgradeContext): Promise<void> => {
    const changes = await upgradeChanges(context, runs)
    // The later phases would point the cluster at an endpoint that does not work yet.
    if (context.firstEndpointUrl && !runs('control-plane') && !hasConfiguration(context))
      throw new QuorateError('BadUsage', 'cannot add a control plane endpoint without the control-plane phase', {
        remedy: 'Run "quorate upgrade apply" with all its phases.',
      })
    const editedPods = changes.manifests.filter(({ kept }) => kept.length > 0).map(({ merged }) => merged)
    const accepted = (await reviewUpgrade({ ...context, editedPods, kubeletFile: changes.kubelet?.merged })).acceptStored(
      context.force ? ['all'] : context.ignoredErrors,
    )
    for (const warning of [...buildWarnings(context.plan), ...accepted]) printWarning(warning)
    if (flags.printConfig) console.log(clusterConfigurationText(context.cluster))
    for (const line of changeLines(context, changes)) console.log(line)
    if (flags.dryRun || (context.isControlPlane && !hasConfiguration(context))) process.stdout.write(differences(changes.manifests))
    process.stdout.write(differences(changes.others))
    if (!flags.dryRun) return runPhases(phases, context, flags.skipPhases)
    if (runs('preflight')) await checkUpgrade(context)
    console.log(planText(context.plan))
    for (const { name, description, when } of phases)
      if (!flags.skipPhases?.includes(name) && when?.(context) !== false) console.log(`[dryrun] Would run phase ${name}: ${description}`)
  }
  await withHostLock({ files: nodeFiles(), clock: realClock(), dryRun: flags.dryRun, print: console.log }, () => withContext(flags, work))
}

async function withContext(flags: UpgradeFlags, work: (context: UpgradeContext) => Promise<void>): Promise<void> {
  const files = nodeFiles()
  const clock = realClock()
  const installed = installedNode(files, hostname())
  const { name, criSocket, endpoint } = installed
  const units = componentUnits(files)
  if (units.length > 0)
    throw new QuorateError('NotSupported', `cannot upgrade ${name}: systemd runs ${units.join(', ')}, and an upgrade replaces only pods`, {
      remedy: 'To practice upgrades, create a lab without --control-plane services.',
    })
  if (isCompactNode(files))
    throw new QuorateError('NotSupported', `cannot upgrade ${name}: the components of a compact node cannot be replaced one at a time`, {
      remedy: 'Create the cluster again with the new release. To practice upgrades, create a lab without --control-plane compact.',
    })
  const isControlPlane = endpoint !== undefined
  const client: Client = clusterClient(files, [flags.kubeconfig ?? kubeconfigPath(isControlPlane ? 'admin' : 'kubelet')], {
    timeout: flags.timeouts?.kubernetesAPICall,
  })
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const node: UpgradedNode = {
    files,
    clock,
    launcher,
    init: defaultInit({ nodeRegistration: { name, criSocket }, localAPIEndpoint: endpoint, timeouts: flags.timeouts }, machineFacts()),
    service: kubeletService(files, launcher),
    client: async () => client,
    print: (line) => console.log(line),
  }
  try {
    if (!flags.dryRun) await recoverNode(node)
    const plan = await (isControlPlane ? planUpgrade(client, gitVersion) : planWorkerUpgrade(client, { targetText: gitVersion, name }))
    const changesCluster = isControlPlane && !flags.isNodeOnly
    const change = await readChange({ client, files, plan, node: installed, given: flags.configuration, changesCluster })
    const patches = flags.patches ?? change.nodeDocument?.patches
    await work({
      ...node,
      ...change,
      isControlPlane,
      nowMs: clock.now(),
      hostname: hostname(),
      etcdVersion: machineEtcd,
      ...(patches ? { patches: readPatches(files, resolve(patches)) } : {}),
      ignoredErrors: flags.ignorePreflightErrors ?? [],
      uploadCerts: false,
      renewsCertificates: flags.certificateRenewal !== false,
      changesEtcd: flags.etcdUpgrade !== false,
      force: flags.force === true,
      confirmed: async () =>
        flags.yes === true || flags.force === true || askConfirmation('[upgrade] Are you sure you want to proceed? [y/N]: '),
    })
  } finally {
    await client.close()
  }
}
