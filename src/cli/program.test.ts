import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { componentMain } from '../component-base/components/mains.js'
import { commandGroups } from './commands.js'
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
