import { type Command, Option } from 'commander'
import { pathArgument, sh } from '../../base/shell-word.js'
import { type RuntimeKind, runtimeKinds, type StoreKind, storeKinds } from '../../local/cluster-state.js'
import { defaultClusterName } from '../../local/context.js'
import { apiUrl, contextName } from '../../local/credentials.js'
import { up } from '../../local/up.js'
import { withExamples } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'
import { terminalProgress } from './progress.js'
import { limitsNote } from './up-note.js'
import { portNumber, waitOption, wholeNumber } from './values.js'

interface UpFlags {
  readonly controlPlanes?: number
  readonly workers?: number
  readonly etcd?: StoreKind
  readonly runtime?: RuntimeKind
  readonly apiPort?: number
  readonly kubeconfig?: string
  readonly wait: number
  readonly output?: 'json'
}

const details = `
If the cluster already exists, this command starts any stopped processes and
renews certificates that have expired or expire within 30 days.`

export function addUp(program: Command): void {
  const command = program
    .command('up')
    .description('Create or start a local cluster')
    .argument('[cluster]', 'Name of the cluster', defaultClusterName)
    .option('--control-planes <count>', 'Number of control plane nodes: 1, 3, 5, 7 or 9 (default: 3)', wholeNumber)
    .option('--workers <count>', 'Number of simulated workers (default: 2, or 0 if --runtime is cri or process)', wholeNumber)
    .addOption(
      new Option(
        '--etcd <kind>',
        'Store for cluster data. "embedded" is Quorate\'s single-process store, "stacked" runs an etcd member on each control plane node, ' +
          'and "external" runs three separate etcd members. The last two need etcd on your PATH (default: embedded)',
      ).choices([...storeKinds]),
    )
    .addOption(
      new Option(
        '--runtime <kind>',
        'Runtime for pods. "sim" simulates them, "cri" adds a node that runs real containers with containerd (Linux only, root is optional), ' +
          'and "process" adds a node that runs each container\'s command as a local process (default: sim)',
      ).choices([...runtimeKinds]),
    )
    .option('--api-port <port>', 'Port of the Kubernetes API on 127.0.0.1, or 0 to choose a free port (default: 0)', portNumber)
    .option('--kubeconfig <file>', 'Kubeconfig file to add the context to (default: $KUBECONFIG or ~/.kube/config)')
    .addOption(waitOption('Maximum time to wait for all nodes to be Ready, or 0 to wait only for the control plane'))
    .addOption(outputOption())
    .addHelpText('after', details)
    .action(runUp)
  withExamples(command, [
    ['quorate up', 'Create a cluster with three control plane nodes and two simulated workers'],
    ['quorate up dev --control-planes 1', 'Create a small cluster named "dev", with the context quorate-dev'],
    ['quorate up big --workers 1000', 'Simulate 1,000 workers'],
    ['quorate up --etcd stacked', 'Replicate the data with an etcd member on each control plane node'],
    ['quorate up --runtime cri', 'Run real containers'],
    ['quorate up --api-port 6443 -o json', 'Use a fixed API port and print the result as JSON'],
  ])
}

async function runUp(name: string, flags: UpFlags): Promise<void> {
  const context = localContext()
  const interrupted = new AbortController()
  const interrupt = () => {
    if (interrupted.signal.aborted) process.exit(130)
    interrupted.abort()
  }
  process.on('SIGINT', interrupt)
  process.on('SIGTERM', interrupt)
  const progress = terminalProgress(context.clock, flags.output === 'json' ? process.stderr : process.stdout)
  try {
    const { cluster, created, started, renewed } = await up(context, {
      name,
      controlPlanes: flags.controlPlanes,
      workers: flags.workers,
      store: flags.etcd,
      runtime: flags.runtime,
      apiPort: flags.apiPort,
      kubeconfig: flags.kubeconfig,
      waitMs: flags.wait,
      progress,
      signal: interrupted.signal,
    })
    const { state, paths } = cluster
    if (flags.output === 'json')
      console.log(
        JSON.stringify({
          name,
          created,
          started,
          renewed,
          server: apiUrl(state),
          context: contextName(name),
          kubeconfig: paths.kubeconfig,
          directory: paths.dir,
          nodes: [...state.controlPlanes, ...state.workers].map((node) => node.name),
        }),
      )
    else {
      // Without the flag kubectl reads the file that the context is in.
      const kubectl = flags.kubeconfig === undefined ? 'kubectl' : sh`kubectl --kubeconfig ${pathArgument(flags.kubeconfig)}`
      console.log(`\nCluster "${name}" is up (context ${contextName(name)}). Try \`${kubectl} get nodes\` or \`${statusCommand(name)}\`.`)
      console.log(limitsNote(state, context.platform.os))
    }
  } finally {
    progress.end()
    process.off('SIGINT', interrupt)
    process.off('SIGTERM', interrupt)
    if (interrupted.signal.aborted) process.exitCode = 130
  }
}

/** Commands without a name mean the default cluster, whatever kubectl's context is. */
function statusCommand(name: string): string {
  return name === defaultClusterName ? 'quorate status' : `quorate status ${name}`
}
