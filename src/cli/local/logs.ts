import type { Command } from 'commander'
import { endWithReader } from '../../base/node/command-output.js'
import { escapeText } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openEvenIfIncomplete } from '../../local/clusters.js'
import { clusterOf, clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { wholeNumber } from './values.js'

interface LogsFlags {
  readonly cluster?: string
  readonly follow?: true
  readonly tail?: number
}

export function addLogs(program: Command): void {
  const command = program
    .command('logs')
    .description('Print the logs of a component, node or process')
    .argument('<target>', 'Component on a node (kube-apiserver/cp-1, kubelet/cp-1) or process (store, lb, fleet)')
    .option('-f, --follow', 'Stream new lines as they are written')
    .option('--tail <lines>', 'Number of most recent lines to print (default: all lines)', wholeNumber)
    .addOption(clusterOption())
    .addHelpText('after', '\nThe logs are read from disk, so this command works when the API server is down.')
    .action(async (target: string, { cluster, follow, tail }: LogsFlags) => {
      endWithReader(process.stdout)
      const context = localContext()
      const ending = new AbortController()
      process.on('SIGINT', () => ending.abort())
      const name = clusterOf(context, cluster)
      await openEvenIfIncomplete(context, name).logs({
        target,
        follow: follow ?? false,
        tail,
        signal: ending.signal,
        write: (text) => void process.stdout.write(escapeText(text)),
      })
    })
  withExamples(command, [
    ['quorate logs kube-apiserver/cp-1', 'Print the logs of the API server on cp-1'],
    ['quorate logs kube-scheduler/cp-2 -f', 'Stream the logs of the scheduler on cp-2, even across restarts'],
    ['quorate logs kubelet/cp-1 --tail 20', 'Print the last 20 lines from the kubelet on cp-1'],
  ])
}
