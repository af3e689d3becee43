import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { componentMain, componentPurposes } from '../component-base/components/mains.js'
import { commandGroups } from './commands.js'
import { topicText } from './help-layout.js'
import { createProgram, programFor } from './program.js'

function everyCommand(command: Command, path = ''): [path: string, command: Command][] {
  return command
    .createHelp()
    .visibleCommands(command)
    .flatMap((each) => {
      const name = `${path}${each.name()}`
      return [[name, each] as [string, Command], ...everyCommand(each, `${name} `)]
    })
}

test('every command has a description and prints its help', async () => {
  const failures: string[] = []
  for (const [path, command] of everyCommand(await createProgram())) {
    if (command.description() === '') failures.push(`${path}: no description`)
    // Components handle --help themselves.
    const main = path === 'etcd-host' ? undefined : componentMain(path)
    const help = main ? (await main).help() : command.helpInformation()
    if (!help.includes(`quorate ${path}`)) failures.push(`${path}: its help does not name it`)
    if (!main && path !== 'etcd-host' && !/-h, --help/.test(help)) failures.push(`${path}: --help is not taken`)
  }
  expect(failures).toEqual([])
})

test('each entry of the table names the commands that it adds', async () => {
  for (const entry of Object.values(commandGroups).flat()) {
    const { commands } = await createProgram({ '': [entry] })
    expect(commands.flatMap((command) => [command.name(), ...command.aliases()])).toEqual(entry.names)
  }
})

test('a command line loads only its command, unless it needs the whole tree', async () => {
  const namesFor = async (...argv: string[]) => (await programFor(argv)).commands.map((command) => command.name())
  expect(await namesFor('status', 'dev')).toEqual(['status'])
  const all = await namesFor()
  expect(all).toContain('doctor')
  for (const word of ['help', 'complete', 'completion', '--help', 'statsu']) expect(await namesFor(word)).toEqual(all)
})

function printedHelp(command: Command): string {
  let text = ''
  command.configureOutput({ writeOut: (written) => (text += written), getOutHelpWidth: () => 80 }).outputHelp()
  return text
}

test('all help fits 80 columns, except for URLs and the line that kubernetes.io greps for the default admission plugins', async () => {
  const program = await createProgram()
  // etcd-host prints the help of the installed etcd.
  const components = Object.keys(componentPurposes).filter((name) => name !== 'etcd-host')
  const texts = [
    printedHelp(program),
    ...['commands', 'components'].map((topic) => topicText(program, topic)),
    ...everyCommand(program).map(([, command]) => printedHelp(command)),
    ...(await Promise.all(components.map(async (name) => (await componentMain(name))?.help()))),
  ]
  const lines = texts.join('\n').split('\n')
  expect(lines.filter((line) => line.length > 80 && !/^https:\S+$/.test(line))).toEqual([
    expect.stringMatching(/--enable-admission-plugins .*\(NamespaceLifecycle, .*\).*NodeRestriction/),
  ])
})

test('the overview is short, and names every command that the components topic does not list', async () => {
  const program = await createProgram()
  const overview = printedHelp(program)
  expect(overview.split('\n').length).toBeLessThanOrEqual(32)
  expect(overview).toContain('simulated by default')
  const listed = (topic: string): string[] => topicText(program, topic)?.match(/(?<=^ {2})\S+/gm) ?? []
  const names = everyCommand(program).flatMap(([path]) => (path.includes(' ') ? [] : [path]))
  expect([...listed('commands'), ...listed('components')]).toEqual(names)
  expect(overview.split(/[\s,]+/)).toEqual(expect.arrayContaining(listed('commands')))
  expect(overview).not.toContain('kubelet')
})

test('the overview and the help of up begin with the three kinds of cluster, and then the modifiers', async () => {
  const program = await createProgram()
  const up = printedHelp(program.commands[0] as Command)
  const kinds = /quorate up {2}.*\n +quorate up --driver docker .*\n +quorate up --from CONTEXT .*\n+Modif/
  expect(printedHelp(program)).toMatch(kinds)
  expect(up).toMatch(kinds)

  const basicFlags = up.slice(0, up.indexOf('Advanced flags')).match(/(?<=^ {2}--)\S+/gm)
  expect(basicFlags).toEqual([
    'driver',
    'from',
    'restore',
    'trust',
    'best-effort',
    'control-planes',
    'workers',
    'zones',
    'etcd',
    'config',
    'kubernetes-version',
  ])
})

test.each([
  ['docker', /Did you mean --driver docker\?$/],
  ['Podman', /Did you mean --driver podman\?$/],
  ['namespaces', /Did you mean --driver namespaces\?$/],
  ['lab', /Did you mean --driver docker\?$/],
  ['containerd', /Did you mean --driver docker or --runtime cri/],
  ['wasm', /hosts\.$/],
])('up rejects --runtime %s, and suggests a flag if one fits', async (value, message) => {
  const [up] = (await programFor(['up'])).commands
  expect(() => up?.configureOutput({ writeErr() {} }).parseOptions(['--runtime', value])).toThrow(message)
})

test.each([
  ['1', /pods, services, compact\. Did you mean --control-planes 1\?$/],
  ['units', /pods, services, compact\.$/],
])('up rejects --control-plane %s, and suggests --control-planes only for a number', async (value, message) => {
  const [up] = (await programFor(['up'])).commands
  expect(() => up?.configureOutput({ writeErr() {} }).parseOptions(['--control-plane', value])).toThrow(message)
})
