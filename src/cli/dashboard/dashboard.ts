import { type Command, Option } from 'commander'
import { withExamples } from '../../component-base/help-examples.js'
import { outputOption } from '../local/output.js'
import { portNumber } from '../local/values.js'
import type { DashboardFlags } from './run.js'

const details = `
On a cluster of \`quorate up\`, the page can also fail nodes and run drills, and
it keeps working while the API is down. On any other cluster it is read-only.
The URL contains a secret token. Press Ctrl+C to stop the dashboard.`

export function addDashboard(program: Command): void {
  const command = program
    .command('dashboard')
    .summary('Show quorum, leaders and failovers of any cluster in a browser')
    .description('Show quorum, leaders and failovers of any Kubernetes cluster in a browser')
    .addOption(
      new Option('-c, --cluster <name>', 'Name of a local cluster to show instead of a kubeconfig context').conflicts([
        'kubeconfig',
        'context',
      ]),
    )
    .option('--context <name>', 'Kubeconfig context to use (default: the current context)')
    .option('--kubeconfig <file>', 'Path of the kubeconfig file (default: $KUBECONFIG or ~/.kube/config)')
    .option('--port <number>', 'Port to listen on at 127.0.0.1 (default: any free port)', portNumber)
    .option('--no-open', 'Print the URL without opening a browser')
    .addOption(outputOption())
    .addHelpText('after', details)
    .action(async (flags: DashboardFlags) => {
      // Other commands do not pay for initializing the dashboard's modules.
      const { runDashboard } = await import('./run.js')
      await runDashboard(flags)
    })
  withExamples(command, [
    ['quorate dashboard', 'Show the cluster of the current kubectl context'],
    ['quorate dashboard -c practice', 'Show the local cluster "practice"'],
    ['quorate dashboard --context prod --port 8080 --no-open', 'Serve another context on a fixed port'],
  ])
}
