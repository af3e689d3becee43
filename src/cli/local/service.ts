import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { serviceUrls } from '../../local/services/service-urls.js'
import { clusterOf, clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'

interface ServiceFlags {
  readonly namespace: string
  readonly cluster?: string
  readonly output?: 'json'
}

export function addService(program: Command): void {
  const command = program
    .command('service')
    .description('Print the URLs at which this machine reaches a LoadBalancer or NodePort Service')
    .argument('<name>', 'Name of the Service')
    .option('-n, --namespace <name>', 'Namespace of the Service', 'default')
    .option('--url', 'Accepted as in minikube. The command always prints one URL for each port')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(runService)
  withExamples(command, [
    ['curl "$(quorate service web)"', 'Send a request to the Service "web", which has one port'],
    ['quorate service traefik -n traefik -o json', "Print each port's name and URL as JSON"],
  ])
}

async function runService(name: string, { namespace, cluster: given, output }: ServiceFlags): Promise<void> {
  const context = localContext()
  const cluster = clusterOf(context, given)
  const ports = await serviceUrls(context, cluster, { namespace, name })
  const notes = ports.flatMap(({ port, protocol, note }) => (note ? escapeLine(`Port ${port}/${protocol}: ${note}.`) : []))
  const urls = ports.flatMap(({ url }) => url ?? [])
  if (urls.length === 0)
    throw new QuorateError(
      'Unreachable',
      `no port of Service ${namespace}/${name} is forwarded to this machine:\n  ${notes.join('\n  ')}`,
      {
        remedy: 'Use `kubectl port-forward` instead.',
      },
    )
  for (const note of notes) console.error(note)
  console.log(output === 'json' ? JSON.stringify({ cluster, namespace, name, ports }) : urls.join('\n'))
}
