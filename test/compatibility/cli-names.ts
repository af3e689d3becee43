/** The commands, flags and error codes that a script can depend on. */
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Command, Option } from 'commander'
import { createProgram } from '../../src/cli/program.js'
import { componentMain, componentPurposes } from '../../src/component-base/components/mains.js'
import { flagsWithoutEffect } from '../../src/component-base/ignored/flags-without-effect.js'

/** Returns every command, alias, argument and flag, hidden ones included, with the values that it accepts. */
export async function commandNames(): Promise<string[]> {
  return namesOf(await createProgram(), 'quorate')
}

function namesOf(command: Command, path: string): string[] {
  const positional = command.registeredArguments.flatMap(({ required, variadic, argChoices = [] }, at) => {
    const argument = `${path} argument ${at + 1}`
    const traits = [...(required ? [] : ['is optional']), ...(variadic ? ['repeats'] : []), ...argChoices.map((choice) => `= ${choice}`)]
    return [argument, ...traits.map((trait) => `${argument} ${trait}`)]
  })
  return [
    path,
    ...positional,
    ...command.options.flatMap(formsOf).map((form) => `${path} ${form}`),
    // An alias counts as the command, so a command may be renamed if its old name remains as an alias.
    ...command.commands.flatMap((each) => [each.name(), ...each.aliases()].flatMap((name) => namesOf(each, `${path} ${name}`))),
  ]
}

function formsOf({ short, long, required, optional, argChoices = [], envVar }: Option): string[] {
  const values = [...(required ? [] : ['']), ...(required || optional ? [' VALUE'] : []), ...argChoices.map((choice) => ` = ${choice}`)]
  const forms = [short, long].flatMap((flag) => (flag ? values.map((value) => flag + value) : []))
  return envVar ? [...forms, `$${envVar}`] : forms
}

/** Returns the flags that components accept with any value, and the upstream flags that they accept at their default. */
export async function componentFlags(root: string): Promise<string[]> {
  const form = (type: string | undefined) => (type === undefined || type === 'bool' ? '' : ' VALUE')
  const implemented = Object.keys(componentPurposes).map(async (component) => {
    const help = (await componentMain(component))?.help() ?? ''
    return [...help.matchAll(/^ {6}(--\S+)(?: ([^\s(]\S*))?/gm)].map(([, flag, type]) => `${component} ${flag}${form(type)}`)
  })
  const tables = join(root, 'src/component-base/flags/data')
  const known = readdirSync(tables).flatMap((file) => {
    const flags = JSON.parse(readFileSync(join(tables, file), 'utf8')) as { name: string; short?: string; type: string }[]
    const component = basename(file, '.json')
    return flags.flatMap(({ name, short, type }) => [
      ...[`--${name}`, ...(short ? [`-${short}`] : [])].map((flag) => `${component} knows ${flag}${form(type)}`),
      ...(Object.hasOwn(flagsWithoutEffect, name) ? [`${component} --${name}${form(type)}`] : []),
    ])
  })
  return [...(await Promise.all(implemented)).flat(), ...known]
}

/** Returns the codes that the source gives to a QuorateError or to a subclass of it. */
export function errorCodes(root: string): string[] {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
  return files
    .filter((file) => /(?<!\.test|\.contract)\.ts$/.test(file) && !file.includes('testdata'))
    .map((file) => readFileSync(join(root, 'src', file), 'utf8'))
    .filter((source) => source.includes('QuorateError'))
    .flatMap((source) => {
      const subclasses = [...source.matchAll(/class (\w+) extends QuorateError \{\}/g)].map(([, name]) => `|new ${name}`).join('')
      const firstArguments = [...source.matchAll(new RegExp(`(?:new QuorateError|super${subclasses})\\(([^,]*),`, 'g'))]
      return firstArguments.flatMap(([, argument = '']) => argument.match(/(?<=')[A-Z][A-Za-z]+(?=')/g) ?? [])
    })
}
