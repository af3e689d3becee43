/** The commands `ps`, `pods` and `images`. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { messageOf } from '../base/errors.js'
import { realClock } from '../base/real-clock.js'
import { escapeLine } from '../base/terminal-text.js'
import { withExamples } from '../component-base/help-examples.js'
import { addLabel, type ContainerFilters, filterContainers, type Filters, type Listed, matches } from './filters.js'
import { containerJson, containerTable, imageJson, imageTable, podJson, podStateName, podTable, printJson } from './format.js'
import { withRuntime } from './runtime.js'

interface ListFlags {
  readonly quiet?: true
  readonly trunc: boolean
  readonly output: 'table' | 'json'
}

export function addLists(crictl: Command): void {
  const ps = withFilters(crictl.command('ps'), ['created', 'running', 'exited', 'unknown'])
    .description('List containers, newest first')
    .option('-a, --all', 'Also list containers that are not running')
    .option('-p, --pod <id>', 'ID or ID prefix of the pod sandbox whose containers to list')
    .action(listContainers)
  withExamples(withOutput(ps), [['quorate crictl ps -a --name web', 'List the containers whose name contains "web"']])
  const pods = withFilters(crictl.command('pods'), ['ready', 'notready']).description('List pod sandboxes, newest first').action(listPods)
  withExamples(withOutput(pods), [['quorate crictl pods --namespace default', 'List the pod sandboxes of one namespace']])
  const images = crictl
    .command('images')
    .aliases(['image', 'img'])
    .description('List images')
    .argument('[repository]', 'Repository to list, with or without its registry and tag (default: all)')
    .action(listImages)
  withExamples(withOutput(images), [['quorate crictl images', 'List the images on this host']])
}

function withFilters(command: Command, states: readonly string[]): Command {
  return command
    .option('--id <id>', 'ID or ID prefix to list')
    .option('--name <pattern>', 'Regular expression that the name must match', parsePattern)
    .option('--namespace <pattern>', "Regular expression that the pod's namespace must match", parsePattern)
    .option('--label <key=value>', 'Label that must be present (repeatable)', addLabel)
    .option('-s, --state <state>', `State to list: ${states.join(', ')}`, (text: string) => {
      if (!states.includes(text.toLowerCase())) throw new InvalidArgumentError(`Specify one of ${states.join(', ')}.`)
      return text.toLowerCase()
    })
}

function withOutput(command: Command): Command {
  return command
    .option('-q, --quiet', 'Print only the IDs')
    .option('--no-trunc', 'Print whole IDs')
    .addOption(new Option('-o, --output <format>', 'Output format').choices(['table', 'json']).default('table'))
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text)
  } catch (error) {
    throw new InvalidArgumentError(`${messageOf(error)}.`)
  }
}

function newestFirst(a: Listed, b: Listed): number {
  return (b.createdAt ?? 0) - (a.createdAt ?? 0)
}

function listContainers(flags: ContainerFilters & ListFlags, command: Command): Promise<void> {
  return withRuntime(command, async (client) => {
    const containers = filterContainers(await client.listContainers(), flags).sort(newestFirst)
    if (flags.output === 'json') printJson({ containers: containers.map(containerJson) })
    else if (flags.quiet) printIds(containers)
    else console.log(containerTable(containers, { nowMs: realClock().now(), trunc: flags.trunc }))
  })
}

function listPods(flags: Filters & ListFlags, command: Command): Promise<void> {
  return withRuntime(command, async (client) => {
    const pods = (await client.listPodSandboxes())
      .filter((each) => matches(flags, each, each.metadata?.namespace, podStateName(each)))
      .sort(newestFirst)
    if (flags.output === 'json') printJson({ items: pods.map(podJson) })
    else if (flags.quiet) printIds(pods)
    else console.log(podTable(pods, { nowMs: realClock().now(), trunc: flags.trunc }))
  })
}

function listImages(repository: string | undefined, flags: ListFlags, command: Command): Promise<void> {
  const isNamed = (tag: string): boolean => [tag, tag.replace(/:[^:]*$/, '')].some((name) => `/${name}`.endsWith(`/${repository}`))
  return withRuntime(command, async (client) => {
    const images = (await client.listImages())
      .filter(({ repoTags = [] }) => repository === undefined || repoTags.some(isNamed))
      .sort((a, b) => (a.repoTags?.[0] ?? a.id).localeCompare(b.repoTags?.[0] ?? b.id))
    if (flags.output === 'json') printJson({ images: images.map(imageJson) })
    else if (flags.quiet) printIds(images)
    else console.log(imageTable(images, flags))
  })
}

function printIds(objects: readonly { readonly id: string }[]): void {
  for (const { id } of objects) console.log(escapeLine(id))
}
