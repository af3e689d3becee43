/** The command `stats`. */
import { type Command, Option } from 'commander'
import { realClock } from '../base/real-clock.js'
import { withExamples } from '../component-base/help-examples.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import type { CriContainerStats } from '../kubelet/runtimes/cri/api/types.js'
import { addLabel, type ContainerFilters, filterContainers } from './filters.js'
import { printJson, statsJson, statsTable } from './format.js'
import { findContainer, withRuntime } from './runtime.js'
import { wholeNumber } from './whole-number.js'

interface Flags extends ContainerFilters {
  readonly seconds: number
  readonly output: 'table' | 'json'
}

export function addStats(crictl: Command): void {
  const stats = crictl
    .command('stats')
    .description('List the CPU, memory and disk use of containers')
    .argument('[id]', 'ID or ID prefix of a container (default: all)')
    .option('-a, --all', 'Also list containers that are not running')
    .option('--id <id>', 'Same as the argument')
    .option('-p, --pod <id>', 'ID or ID prefix of the pod sandbox whose containers to list')
    .option('--label <key=value>', 'Label that must be present (repeatable)', addLabel)
    .option('-s, --seconds <seconds>', 'Seconds over which the table measures CPU use', wholeNumber, 1)
    .addOption(new Option('-o, --output <format>', 'Output format').choices(['table', 'json']).default('table'))
    .action(printStats)
  withExamples(stats, [['quorate crictl stats', 'List the resource use of the running containers']])
}

function printStats(id: string | undefined, given: Flags, command: Command): Promise<void> {
  const flags = { id, ...given }
  return withRuntime(command, async (client) => {
    const first = await sample(client, flags)
    if (flags.output === 'json') return printJson({ stats: first.map(statsJson) })
    await realClock().sleep(flags.seconds * 1000)
    console.log(statsTable(await sample(client, flags), first))
  })
}

async function sample(client: CriClient, { id, ...filters }: ContainerFilters): Promise<CriContainerStats[]> {
  const containers = id === undefined ? await client.listContainers() : [await findContainer(client, id)]
  const stats = new Map((await client.listContainerStats()).map((each) => [each.attributes?.id, each]))
  return filterContainers(containers, filters)
    .sort((a, b) => a.id.localeCompare(b.id))
    .flatMap((container) => stats.get(container.id) ?? [])
}
