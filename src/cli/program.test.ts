import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { componentMain } from '../component-base/components/mains.js'
import { createProgram } from './program.js'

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
  for (const [path, command] of everyCommand(createProgram())) {
    if (command.description() === '') failures.push(`${path}: no description`)
    // Components handle --help themselves.
    const main = path === 'etcd-host' ? undefined : componentMain(path)
    const help = main ? (await main).help() : command.helpInformation()
    if (!help.includes(`quorate ${path}`)) failures.push(`${path}: its help does not name it`)
    if (!main && path !== 'etcd-host' && !/-h, --help/.test(help)) failures.push(`${path}: --help is not taken`)
  }
  expect(failures).toEqual([])
})
