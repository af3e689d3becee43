/** The options and the connection that all drill commands share. */
import type { Command } from 'commander'
import type { Place } from '../../drills/session.js'
import { clusterOf, clusterOption } from '../local/cluster-option.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { openPlace } from '../../drills/place.js'

export interface Flags {
  readonly cluster?: string
  readonly output?: 'json'
}

export function subcommand(parent: Command, name: string, description: string, isDefault = false): Command {
  return parent.command(name, { isDefault }).description(description).addOption(clusterOption()).addOption(outputOption())
}

/** Prints the result of `act`. `suffix` contains the flags that make a suggested command use the same cluster. */
export async function inPlace(flags: Flags, act: (place: Place, suffix: string) => Promise<string>): Promise<void> {
  const context = localContext()
  const name = clusterOf(context, flags.cluster)
  const place = openPlace(context, name)
  try {
    console.log(await act(place, flags.cluster === undefined ? '' : ` -c ${name}`))
  } finally {
    await place.client.close()
  }
}
