import type { ContextAccess } from '../client/kubeconfig/read-kubeconfig.js'
import type { ClusterCopy } from '../copy/copy.js'
import { readFileCopy } from '../copy/read/files.js'
import { type LiveSource, readLiveCopy } from '../copy/read/live.js'
import type { VersionFactFinder } from '../copy/read/versions/finder.js'
import type { LocalContext } from '../local/context.js'
import { accessOf, clientOf } from './doctor/target.js'
import type { SourceFlags } from './from-flag.js'

/** Adds facts to the copy of a live cluster while its connection is open. */
type Completion = (copy: ClusterCopy, source: LiveSource, access: ContextAccess) => Promise<ClusterCopy>

/** Copies the files or the cluster that a result of `resolveFrom` selects. `component` names the command in the user agent. */
export async function readCopy(
  context: LocalContext,
  flags: SourceFlags & { readonly defaultNamespace?: string | undefined; readonly versions?: VersionFactFinder | undefined },
  component: string,
  onProgress: (text: string) => void,
  complete?: Completion,
): Promise<ClusterCopy> {
  if (flags.from) return readFileCopy(flags.from, flags.defaultNamespace, flags.versions)
  const access = await accessOf(context, flags)
  const client = clientOf(context, access, component)
  try {
    const source = { name: access.name, client, clock: context.clock, onProgress, versions: flags.versions }
    const copy = await readLiveCopy(source)
    return complete ? await complete(copy, source, access) : copy
  } finally {
    await client.close()
  }
}
