import { Argument, type Command } from 'commander'
import { pathArgument, sh } from '../../base/shell-word.js'
import { escapeLine } from '../../base/terminal-text.js'
import { warning, warningLine } from '../../base/warning.js'
import { withExamples } from '../../component-base/help-examples.js'
import { upCluster } from '../../local/clusters.js'
import { createMountSource } from '../../local/config/kind/mounts.js'
import { defaultClusterName, type LocalContext } from '../../local/context.js'
import { apiUrl, contextName } from '../../local/home/cluster-state.js'
import type { UpOutcome } from '../../local/providers/provider.js'
import { distributionOf } from '../../local/status/distribution.js'
import { obtainRelease } from '../../local/upstream/obtain.js'
import { clusterKinds } from '../help-layout.js'
import { namedCluster, withClusterArgument } from './cluster-option.js'
import { localContext } from './context.js'
import { warnIgnored } from './ignored-warning.js'
import { outputOption } from './output.js'
import { type UpFlags, withUpOptions } from './up-flags.js'
import { type KindFile, readKindFile, withImageHint } from './up-kind-file.js'
import { type UpRequest, upRequest } from './up-request.js'
import { waitOption } from './values.js'
import { checkNeeds } from '../../local/config/up-options/needs.js'
import { recordSubject } from '../../local/implied-cluster.js'
import { type TerminalWork, withInterruption } from './interruption.js'

const description = `Create or start a local cluster. There are three kinds:

${clusterKinds()}

Modifiers change its size, store and version. A copy always uses Quorate's own
store and version. Most clusters need none of the advanced flags.`

const details = `
If the cluster already exists, this command starts any stopped processes and
renews certificates that have expired or expire within 30 days. In a lab, renew
certificates on the nodes, as in a cluster on real hosts.`

export function addUp(program: Command): void {
  const command = program.command('up').summary('Create or start a local cluster').description(description)
  withUpOptions(command).optionsGroup('Options:')
  withClusterArgument(command, new Argument('[cluster]', 'Name of the cluster').default(defaultClusterName))
    .addOption(waitOption('Maximum time without progress while waiting for all nodes to be Ready, or 0 to wait only for the control plane'))
    .addOption(outputOption())
    .addHelpText('after', details)
    .action((_argument, flags: UpFlags) =>
      runUp(namedCluster(command), flags, flags.config === undefined ? undefined : readKindFile(flags.config)),
    )
  withExamples(command, [
    ['quorate up', 'Create a simulated cluster with three control plane nodes and two workers'],
    ['quorate up lab --driver docker', 'Create a lab in Docker, with the context quorate-lab'],
    ['quorate up copy --from prod', 'Create a simulated copy of the cluster of the context "prod"'],
    ['quorate up test --restore prepared.tar.gz', 'Start a copy of a cluster that `quorate save` has written to a file'],
    ['quorate up big --workers 1000 --zones 3', 'Simulate 1,000 workers in zone-a, zone-b and zone-c'],
    ['quorate up --etcd stacked', 'Replicate the data with an etcd member on each control plane node'],
    ['quorate up --kubernetes-version 1.34', 'Download Kubernetes 1.34 and run its own control plane'],
    ['quorate up --config kind.yaml', 'Create the cluster that a kind configuration describes'],
    ['quorate up --driver docker --control-plane compact --control-planes 1 --workers 0', 'Start one compact node in Docker'],
    ['quorate up --runtime cri', 'Run real containers on Linux, without Docker'],
  ])
}

async function runUp(name: string | undefined, flags: UpFlags, file: KindFile | undefined): Promise<void> {
  const outcome = await startCluster(name, flags, file, flags.output === 'json' ? process.stderr : process.stdout)
  console.log(flags.output === 'json' ? outcomeJson(outcome) : outcome.text)
}

interface Outcome extends UpOutcome, Pick<UpRequest, 'ignored' | 'applied'> {
  readonly text: string
}

/** Creates or starts a cluster, and writes its progress to `out`, if given. Ignored fields of the file go to standard error. */
export async function startCluster(
  name: string | undefined,
  flags: UpFlags,
  file: KindFile | undefined,
  out: NodeJS.WriteStream | undefined,
): Promise<Outcome> {
  const context = localContext()
  recordSubject(context, name ?? defaultClusterName)
  checkNeeds(flags, { savedCluster: flags.restore !== undefined })
  const { restore } = flags
  return withInterruption(context.clock, out, async (work) => {
    if (restore === undefined)
      return createOrStart(context, name, flags, file, work).catch((error: unknown) => {
        throw withImageHint(error, flags, file)
      })
    const { restoreFromFile } = await import('./up-restore.js')
    const outcome = await restoreFromFile(context, name ?? defaultClusterName, restore, flags, work)
    return { ...outcome, text: outcomeText(outcome, flags), ignored: [], applied: [] }
  })
}

async function createOrStart(
  context: LocalContext,
  name: string | undefined,
  flags: UpFlags,
  file: KindFile | undefined,
  work: TerminalWork,
): Promise<Outcome> {
  const {
    options: requested,
    ignored,
    applied,
    missingDirectories,
    binaries,
  } = flags.from === undefined
    ? await upRequest(context, name, flags, file, work)
    : await (await import('./up-from.js')).copyRequest(context, name, flags, work)
  work.progress.end()
  warnIgnored(ignored)
  const release = requested.layout?.settings?.upstream
  if (release) await obtainRelease(context, release, binaries, work)
  for (const directory of missingDirectories) {
    createMountSource(directory)
    console.error(escapeLine(`Created the empty directory ${directory} for extraMounts.`))
  }
  const outcome = await upCluster(context, { ...requested, ...work })
  work.progress.end()
  warnIfExposed(outcome.cluster.state.settings?.apiAddress)
  return { ...outcome, text: outcomeText(outcome, flags), ignored, applied }
}

function outcomeText({ cluster, hasKubeconfig, note }: UpOutcome, flags: UpFlags): string {
  return (hasKubeconfig ? `${readyText(cluster.state.name, flags)}\n` : '') + note
}

function warnIfExposed(address: string | undefined): void {
  if (!address || address === '::1' || address.startsWith('127.')) return
  const field = 'networking.apiServerAddress'
  console.error(warningLine(warning(`${field} publishes the API on ${address}, where other machines may reach it.`, { chosenWith: field })))
}

function outcomeJson({ cluster: { state, paths }, created, started, renewed, nodes, ignored, applied }: Outcome): string {
  return JSON.stringify({
    name: state.name,
    created,
    started,
    renewed,
    server: apiUrl(state),
    context: contextName(state.name),
    kubeconfig: paths.kubeconfig,
    directory: paths.dir,
    nodes: nodes.map((node) => node.name),
    ignored: ignored.map(({ field, reason }) => ({ field, reason })),
    applied,
    ...distributionOf(state.settings),
  })
}

function readyText(name: string, { kubeconfig }: UpFlags): string {
  // Without --kubeconfig, the context is in kubectl's default file.
  const kubectl = kubeconfig === undefined ? 'kubectl' : sh`kubectl --kubeconfig ${pathArgument(kubeconfig)}`
  return `\nCluster "${name}" is up (context ${contextName(name)}). Try \`${kubectl} get nodes\` or \`${statusCommand(name)}\`.`
}

/** Returns the status command for a cluster. It needs the name, because `quorate status` ignores kubectl's current context. */
function statusCommand(name: string): string {
  return name === defaultClusterName ? 'quorate status' : `quorate status ${name}`
}
