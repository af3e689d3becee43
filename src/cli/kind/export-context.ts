import type { Command } from 'commander'
import { changesResult } from '../../component-base/ignored/ignored-settings.js'
import { type ClusterFiles, findKindConflict, writeContextWithLock } from '../../local/api/user-kubeconfig.js'
import { kindContextName } from '../../local/config/kind/context-entries.js'
import { contextName } from '../../local/home/cluster-state.js'
import { localContext } from '../local/context.js'
import { type ToleratedField, tolerate, warnIgnored } from '../local/ignored-warning.js'
import { inform, type KindFlags, withBestEffort } from './options.js'

/** Throws as `tolerate` does if kind-NAME belongs to another cluster, because a script would then act on that cluster. */
export function checkContextName(name: string, flags: KindFlags): ToleratedField[] {
  const file = findKindConflict(localContext(), name, flags.kubeconfig)
  if (file === undefined) return []
  const kind = kindContextName(name)
  const reason = `${kind} in ${file} belongs to another cluster. Choose another name, or remove that cluster, user and context`
  return tolerate([{ field: `the context name ${kind}`, reason, impact: changesResult }], withBestEffort(flags))
}

/** Writes both of a cluster's contexts and switches to kind-NAME. If the user allows that name to be taken, it writes only the other. */
export async function exportContext(cluster: ClusterFiles, flags: KindFlags, command: Command, server?: string): Promise<void> {
  const { name } = cluster.state
  const conflicts = checkContextName(name, flags)
  const asKind = conflicts.length === 0
  const { entriesFile } = await writeContextWithLock(localContext(), cluster, flags.kubeconfig, { asKind, server })
  inform(
    command,
    `Merged the kubeconfig into ${entriesFile}. The current context is ${asKind ? kindContextName(name) : contextName(name)}.`,
  )
  warnIgnored(conflicts)
}
