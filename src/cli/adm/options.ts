/** What the commands of a real machine share: kubeadm's flags of the same names. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { ConfigSource } from '../../adm/config/load.js'
import { readStandardInput, readTextFile } from '../../base/node/text-file.js'

export function configOption(): Option {
  return new Option('--config <file>', 'a configuration file of kubeadm (kubeadm.k8s.io/v1beta4)')
}

export function rootfsOption(): Option {
  return new Option('--rootfs <dir>', 'work on the files below this directory instead of those of this machine')
}

/** Where a configuration comes from; `overrides` are what flags say. */
export function configSource(file: string | undefined, overrides: ConfigSource['overrides'] = {}): ConfigSource {
  if (file === undefined) return { name: 'the flags', overrides }
  return { name: file, text: readText(file), overrides }
}

export function readText(file: string): string {
  try {
    return file === '-' ? readStandardInput() : readTextFile(file)
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('BadUsage', `${file} cannot be read: ${messageOf(error)}`)
  }
}

/** What init, join and reset have in common. */
export function dryRunOption(): Option {
  return new Option('--dry-run', 'say what would be done, and change nothing')
}

export function patchesOption(): Option {
  return new Option(
    '--patches <dir>',
    'files TARGET[SUFFIX][+strategic|+merge|+json].yaml that change static pods and the kubelet configuration',
  )
}

/** NAME=true|false,...: which gates and values there are, the configuration judges. */
export function featureGatesOption(): Option {
  return new Option('--feature-gates <gates>', "kubeadm's feature gates: NAME=true|false, separated by commas").argParser(
    (text: string, before: Record<string, boolean> | undefined) => {
      const gates = text
        .split(',')
        .filter(Boolean)
        .map((part) => part.trim().split('='))
      const faulty = gates.find(([, value]) => value !== 'true' && value !== 'false')
      if (faulty) throw new InvalidArgumentError(`${faulty.join('=')} is no NAME=true or NAME=false.`)
      return { ...before, ...Object.fromEntries(gates.map(([name, value]) => [name, value === 'true'])) }
    },
  )
}

/**
 * Of commands that kubeadm has given a flag from above and that do nothing with it, there as here: whoever moves over need not change his
 * scripts.
 */
export function idleOptions(command: Command, ...flags: readonly string[]): Command {
  for (const each of flags) command.addOption(new Option(each, 'taken as kubeadm takes it: it changes nothing here').hideHelp())
  return command
}

/** Read by whoever prints an error. */
export function verbosityOption(): Option {
  return new Option('-v, --v <level>', 'how much is said; from 5 on also where an error comes from')
}

export function ignoredErrorsOption(): Option {
  return listOption('--ignore-preflight-errors <checks>', 'failures that are only warned about, by their ids; all: every one')
}

/** A list given by commas, or by the flag several times. */
export function listOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string, before: string[] | undefined) => [
    ...(before ?? []),
    ...value.split(',').filter(Boolean),
  ])
}

export function examples(command: Command, lines: readonly string[]): Command {
  return command.addHelpText('after', `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`)
}

/** Without what was not given. */
export function defined(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}
