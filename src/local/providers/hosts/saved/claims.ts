/**
 * Keeps a restored lab out of the claims of another one. The file lacks the claims that are in mounts, and the directory cannot be copied
 * instead: the original may be writing to it, and several nodes may share it. So such a lab can only take the original's place.
 */
import { readdirSync } from 'node:fs'
import { QuorateError } from '../../../../base/errors.js'
import { escapeLine } from '../../../../base/terminal-text.js'
import { type Effort, failUnlessBestEffort } from '../../../best-effort.js'
import type { ProviderOptions } from '../../../config/options.js'
import type { LocalContext } from '../../../context.js'
import { Engine, type EngineKind } from '../../../engine/engine.js'
import { engineInfo } from '../../../engine/info.js'
import { listClusterNames } from '../../../home/cluster-state.js'
import { clusterPaths } from '../../../home/paths.js'
import { sourcesWithClaims, writableSources } from '../../../saved/claim-mounts.js'
import type { Manifest, SavedLab } from '../../../saved/manifest.js'
import { labels } from '../drivers/containers/inventory.js'
import { type LabState, readLabState } from '../lab-state.js'

/** The original or another copy, whether it runs or not. They have the saved lab's subnet. */
export interface Relative {
  /** Such as `cluster "dev"`. */
  readonly name: string
  mounts(source: string): boolean
}

const copyRemedy = 'To get copies with their own claims, create and save a cluster without that mount.'

/** Throws QuorateError if the new lab would write to the claims of another one. */
export async function checkClaims(
  context: LocalContext,
  kind: EngineKind,
  manifest: Manifest,
  options: Pick<ProviderOptions, 'name'> & Effort,
): Promise<void> {
  const { name } = options
  const saved = manifest.cluster as SavedLab
  const sources = writableSources(saved, () => true)
  if (sources.length === 0) return
  const relatives = await relativesOf(context, kind, saved)
  const rejected = (reason: string, remedy: string): QuorateError =>
    new QuorateError('NotSupported', escapeLine(`cannot restore to cluster "${name}": ${reason}`), { remedy: `${remedy} ${copyRemedy}` })
  const withClaims = sourcesWithClaims(manifest)
  for (const source of sources) {
    const user = relatives.find((relative) => relative.mounts(source))?.name
    if (!withClaims.includes(source)) {
      if (user && !manifest.claimMounts)
        failUnlessBestEffort(
          options,
          new QuorateError(
            'NotSupported',
            escapeLine(`${user} also mounts ${source}. If a PersistentVolume is in it, both write to the same files`),
            {
              remedy: 'Save that cluster again while it runs, so that the file lists its volumes, or delete it.',
            },
          ),
        )
      continue
    }
    if (user)
      throw rejected(
        `its claims are in the mounted ${source}, which ${user} also uses`,
        'To replace that cluster, delete it first, which keeps the mounted files.',
      )
    if (manifest.name === name || !hasFiles(source)) continue
    if (manifest.name)
      throw rejected(
        `it would write to the claims that cluster "${manifest.name}" has left in the mounted ${source}`,
        `To replace that cluster, restore the file under the name ${manifest.name}.`,
      )
    failUnlessBestEffort(
      options,
      new QuorateError('NotSupported', escapeLine(`the claims would change the files that are in ${source}`), {
        remedy: 'The file does not name its cluster, so check that they belong to the one that you are replacing.',
      }),
    )
  }
}

export async function relativesOf(context: LocalContext, kind: EngineKind, saved: SavedLab): Promise<Relative[]> {
  return [...relativesInHome(context, saved), ...(await relativesInEngine(new Engine(kind, context.clock), saved))]
}

function relativesInHome({ home }: LocalContext, { subnet }: SavedLab): Relative[] {
  return listClusterNames(home).flatMap((name) => {
    const state = stateOf(home, name)
    if (state?.containers?.subnet !== subnet) return []
    const mounts = state.hosts.flatMap(({ settings }) => settings?.mounts ?? [])
    return { name: `cluster "${name}"`, mounts: (source: string) => mounts.some((mount) => mount.source === source) }
  })
}

function stateOf(home: string, name: string): LabState | undefined {
  try {
    return readLabState(clusterPaths(home, name), name)
  } catch {
    // It is not a lab. The engine still reports one whose state is damaged.
    return undefined
  }
}

/** Unlike Mounts, Binds has the paths as they were specified, also if the engine is in a VM. */
async function relativesInEngine(engine: Engine, { subnet }: SavedLab): Promise<Relative[]> {
  // This has the advice for an engine that does not respond.
  await engineInfo(engine)
  const ids = await engine.lines(['ps', '--all', '--quiet', `--filter=label=${labels.subnet}=${subnet}`])
  if (ids.length === 0) return []
  const reports: { Name: string; HostConfig: { Binds: string[] | null } }[] = JSON.parse(
    await engine.must(['container', 'inspect', ...ids]),
  )
  return reports.map(({ Name, HostConfig: { Binds } }) => ({
    name: `the cluster of the container ${Name.replace('/', '')}`,
    mounts: (source) => Boolean(Binds?.some((bind) => bind.startsWith(`${source}:`))),
  }))
}

/** On another machine, the directory is missing or empty. One that this user cannot read has received a node's files. */
function hasFiles(directory: string): boolean {
  try {
    return readdirSync(directory).length > 0
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT'
  }
}
