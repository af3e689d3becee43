/** The flags that all commands of `quorate kind` share. */
import { type Command, Option } from 'commander'
import { parseBool } from '../../base/parse-bool.js'

export interface KindFlags {
  readonly name?: string
  readonly kubeconfig?: string
  readonly bestEffort?: true
}

export const defaultKindName = 'kind'

/** Adds a command with kind's global flags, which scripts put before or after the subcommands. */
export function kindCommand(parent: Command, name: string, description: string): Command {
  return parent
    .command(name)
    .description(description)
    .option('-q, --quiet', 'Print no progress')
    .option('-v, --verbosity <level>', 'Ignored with a warning')
}

export function nameOption(): Option {
  return new Option('-n, --name <name>', `Name of the cluster (default: $KIND_CLUSTER_NAME, or "${defaultKindName}")`)
}

/** Returns the name from the flag or the environment, if there is one. */
export function givenName({ name }: KindFlags): string | undefined {
  return name || process.env.KIND_CLUSTER_NAME || undefined
}

export function nameOf(flags: KindFlags): string {
  return givenName(flags) ?? defaultKindName
}

export function isQuiet(command: Command): boolean {
  return command.optsWithGlobals<{ quiet?: true }>().quiet === true
}

/** Writes a message to standard error, as kind does, so that standard output has only results. */
export function inform(command: Command, message: string): void {
  if (!isQuiet(command)) console.error(message)
}

/** Returns the flags with --best-effort if its variable is true, because a script for kind passes no such flag. */
export function withBestEffort<Flags extends KindFlags>(flags: Flags): Flags {
  return parseBool(process.env.QUORATE_KIND_BEST_EFFORT ?? '') ? { ...flags, bestEffort: true } : flags
}
