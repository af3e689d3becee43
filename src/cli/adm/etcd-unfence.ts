/** `quorate etcd unfence` returns to a cluster that a restore or recovery has replaced. */
import type { Command } from 'commander'
import type { EtcdAccessFlags } from '../../adm/etcd/access.js'
import { rejoinCommand } from '../../storage/etcd/fence/records.js'
import { liftFence, type Unfenced } from '../../adm/etcd/unfence.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { outputOption } from '../local/output.js'
import { surveyOf, withEndpoints } from './etcd-options.js'

interface UnfenceFlags extends EtcdAccessFlags {
  readonly force?: true
  readonly output?: 'json'
}

export function addUnfence(etcd: Command): void {
  const unfence = withEndpoints(
    etcd
      .command('unfence')
      .description("Lift the fence of this host's etcd cluster, and fence the cluster that replaced it. Both keep their data"),
  )
    .option('--force', 'Lift the fence even if the other cluster cannot be fenced, because its hosts are lost or turned off')
    .addOption(outputOption())
    .action(runUnfence)
  withExamples(unfence, [
    ['quorate etcd unfence', 'Undo a mistaken restore. Run it on a fenced host, then run "quorate etcd rejoin" on the restored one'],
    ['quorate etcd unfence --force', 'Return to the fenced data after the restored host was lost'],
    ['quorate etcd unfence --endpoints https://10.0.0.21:2379', 'Keep the external etcd cluster of this member'],
  ])
}

async function runUnfence({ force, output, ...access }: UnfenceFlags): Promise<void> {
  const out = output === 'json' ? process.stderr : process.stdout
  const print = (line: string): void => void out.write(`[unfence] ${escapeLine(line)}\n`)
  const result = await liftFence(surveyOf(access), { force: force === true, print })
  console.log(output === 'json' ? JSON.stringify(result) : resultText(result))
}

function resultText({ lifted, endpoint, toRejoin }: Unfenced): string {
  if (!lifted) return escapeLine(`The etcd cluster at ${endpoint} is not fenced. Nothing was changed.`)
  return `
Lifted the fence. The API servers of this cluster serve again within a few seconds, without the other cluster's writes.
Next, run this command on each host of the other cluster (${escapeLine(toRejoin.join(', '))}) that you want to keep:

  ${escapeLine(rejoinCommand({ endpoint }))}`
}
