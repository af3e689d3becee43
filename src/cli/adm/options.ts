/** The flags that the kubeadm-style commands share. They have kubeadm's names. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { ConfigSource } from '../../adm/config/load.js'
import { readStandardInput, readTextFile } from '../../base/node/text-file.js'

export function configOption(): Option {
  return new Option('--config <file>', 'Path of a kubeadm configuration file (kubeadm.k8s.io/v1beta4)')
}

export function rootfsOption(): Option {
  return new Option('--rootfs <dir>', 'Directory to use as the root of the host file system (default: /)')
}

/** Returns the source of a configuration. `overrides` holds the values of command-line flags. */
export function configSource(file: string | undefined, overrides: ConfigSource['overrides'] = {}): ConfigSource {
  if (file === undefined) return { name: 'the command-line flags', overrides }
  return { name: file, text: readText(file), overrides }
}

export function readText(file: string): string {
  try {
    return file === '-' ? readStandardInput() : readTextFile(file)
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('BadUsage', `cannot read ${file}: ${messageOf(error)}`)
  }
}

export function dryRunOption(): Option {
  return new Option('--dry-run', 'Print what would be done without changing anything')
}

export function patchesOption(): Option {
  return new Option(
    '--patches <dir>',
    'Directory of patches for the static Pods, the kubelet configuration and the CoreDNS Deployment. Name each file TARGET[SUFFIX][+strategic|+merge|+json].yaml',
  )
}

/** Parses a list of NAME=true|false. The gate names are validated later, with the configuration. */
export function featureGatesOption(): Option {
  return new Option('--feature-gates <gates>', 'Comma-separated kubeadm feature gates, each as NAME=true or NAME=false').argParser(
    (text: string, before: Record<string, boolean> | undefined) => {
      const gates = text
        .split(',')
        .filter(Boolean)
        .map((part) => part.trim().split('='))
      const invalid = gates.find(([, value]) => value !== 'true' && value !== 'false')
      if (invalid) throw new InvalidArgumentError(`Expected NAME=true or NAME=false, but got "${invalid.join('=')}".`)
      return { ...before, ...Object.fromEntries(gates.map(([name, value]) => [name, value === 'true'])) }
    },
  )
}

/** Adds hidden flags that kubeadm also accepts and ignores, so that scripts written for kubeadm keep working. */
export function addIgnoredOptions(command: Command, ...flags: readonly string[]): Command {
  for (const each of flags) command.addOption(new Option(each, 'Accepted for compatibility with kubeadm and ignored').hideHelp())
  return command
}

/** cli/run-command.ts reads this flag when it prints an error. */
export function verbosityOption(): Option {
  return new Option('-v, --v <level>', 'Log verbosity. At 5 or higher, errors include a stack trace')
}

export function ignoredErrorsOption(): Option {
  return listOption(
    '--ignore-preflight-errors <checks>',
    'Comma-separated pre-flight checks whose errors are reported as warnings, or "all" for every check',
  )
}

/** Returns an option whose values can be comma-separated or repeated. */
export function listOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string, before: string[] | undefined) => [
    ...(before ?? []),
    ...value.split(',').filter(Boolean),
  ])
}

/** Returns the fields whose value is not undefined. */
export function defined(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}
