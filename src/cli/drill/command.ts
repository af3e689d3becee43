/** The options and the connection that all drill commands share. */
import type { Command } from 'commander'
import type { DrillSession } from '../../drills/session.js'
import { announceCluster } from '../local/announce-cluster.js'
import { clusterOption } from '../local/cluster-option.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { openDrillSession } from '../../drills/open-session.js'

export interface Flags {
  readonly cluster?: string
  readonly output?: 'json'
}

export function subcommand(parent: Command, name: string, description: string, isDefault = false): Command {
  return parent.command(name, { isDefault }).description(description).addOption(clusterOption()).addOption(outputOption())
}

/** Prints the result of `act`. `suffix` contains the flags that make a suggested command use the same cluster. */
export async function withDrillSession(flags: Flags, act: (session: DrillSession, suffix: string) => Promise<string>): Promise<void> {
  const context = localContext()
  const name = announceCluster(context, { cluster: flags.cluster })
  const session = openDrillSession(context, name)
  try {
    console.log(await act(session, flags.cluster === undefined ? '' : ` -c ${name}`))
  } finally {
    await session.client.close()
  }
}
