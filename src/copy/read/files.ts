/** Reads a copy, or changes to one, from files. A path is a file, a directory, an archive, a kustomization, or `-` for standard input. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import { QuorateError } from '../../base/errors.js'
import { compactObjects } from '../../client/informers/compact.js'
import { type ClusterCopy, objectsOfKind } from '../copy.js'
import { likeLiveCopy } from '../omissions.js'
import { CallFinder } from './calls.js'
import { completenessOf, showsServices } from './completeness.js'
import { ConfigMaps } from './config-maps.js'
import { hasData } from './data.js'
import { asManifest, asPatch, asStored, takeEach } from './decode.js'
import { withOriginOf, withoutDuplicates } from './duplicates.js'
import { latestTimeOf } from './history.js'
import { builtinOf, isCopiedKind } from './kinds.js'
import { componentFilesOf } from './kustomization.js'
import { irrelevant, Ledger } from './ledger.js'
import { removeMaskedAddresses } from './masked-addresses.js'
import { missingReferences } from './missing.js'
import { unquoteNulls } from './quoted-nulls.js'
import type { SavedFiles } from './reading.js'
import { asNewObjects } from './recreate.js'
import { regeneratedAmong } from './regenerated.js'
import { RenderedObjects } from './releases.js'
import { noObjects, readSavedFiles } from './saved-files.js'
import { withoutScaledObject } from './scaled-objects.js'
import { silentNodesOf } from './silent-nodes.js'
import { UncopiedObjects } from './uncopied.js'
import { removeValuesWith } from './values.js'
import type { Saved, VersionFactFinder } from './versions/finder.js'
import { addUncalledWebhooks, unseenServicesOf } from './webhook-services.js'

/** The memory for the maps and lists in which later steps look up an object. */
const indexBytesPerObject = 300

interface Loading extends Pick<SavedFiles, 'budget' | 'origins'>, Pick<Request, 'hasClients'> {
  readonly ledger: Ledger
  readonly uncopied: UncopiedObjects
  readonly calls?: CallFinder
  readonly versions: VersionFactFinder | undefined
  readonly isRegenerated: (object: UnknownObject) => boolean
  readonly configMaps: ConfigMaps
}

interface Request {
  readonly defaultNamespace?: string | undefined
  readonly versions?: VersionFactFinder | undefined
  /** True if clients will read the copy's objects. */
  readonly hasClients: boolean
}

/** Returns the copy that the files describe. Throws QuorateError if a path cannot be read or parsed, or if no object is usable. */
export function readFileCopy(paths: readonly string[], defaultNamespace?: string, versions?: VersionFactFinder): Promise<ClusterCopy> {
  return read(paths, { defaultNamespace, versions, hasClients: false })
}

/** Does the same for a copy that runs as a cluster. Its clients can miss values and webhooks, so those are gaps. */
export function readFilesForCluster(paths: readonly string[]): Promise<ClusterCopy> {
  return read(paths, { hasClients: true })
}

async function read(paths: readonly string[], { defaultNamespace, versions, hasClients }: Request): Promise<ClusterCopy> {
  const ledger = new Ledger()
  const { gaps } = ledger
  const { source, objects: saved, listedKinds, origins, budget } = await readSavedFiles(paths, ledger)
  const isStored = ({ metadata }: UnknownObject): boolean => Boolean(metadata.uid && metadata.name)
  const takenAtMs = latestTimeOf(saved)
  const stored = saved.filter(isStored)
  const leases = objectsOfKind<Lease>(stored, 'coordination.k8s.io/v1', 'Lease')
  const rendered = new RenderedObjects(saved, origins)
  const written = saved.filter((object) => !isStored(object))
  const declared = hasClients ? written : withAutoscalers(written, origins)
  setNamespace(declared, defaultNamespace)
  for (const part of [stored, declared]) unquoteNulls(part)
  const configMaps = new ConfigMaps(saved)
  const calls = new CallFinder(configMaps)
  const uncopied = new UncopiedObjects(ledger)
  const loading = { ledger, budget, origins, uncopied, calls, versions, isRegenerated: regeneratedAmong(saved), configMaps, hasClients }
  // This list would keep the objects that `load` releases.
  saved.length = 0
  const objects = load(stored, 'stored', loading)
  const manifests = load(declared, 'manifest', loading)
  const all = [...objects, ...manifests]
  uncopied.finish(all, rendered)
  objects.forEach(removeMaskedAddresses)
  objects.forEach(compactObjects())
  if (all.length === 0) throw noObjects(source, gaps)
  if (hasClients) addUncalledWebhooks(manifests, gaps)
  const completeness = completenessOf(objects, manifests, listedKinds)
  const unseen = unseenServicesOf(all, showsServices(objects, listedKinds, completeness))
  return {
    source,
    takenAtMs,
    objects,
    manifests: asNewObjects(manifests, objects, gaps),
    gaps: [...gaps.list(), ...completeness.gaps, ...missingReferences(all, completeness.hasAllOf), ...unseen.gaps],
    unseenServices: unseen.keys,
    assumptions: completeness.assumptions,
    listedKinds: [...listedKinds],
    calls: calls.callsTo(all),
    versionFacts: versions?.facts(listedKinds),
    failedNodes: silentNodesOf(objectsOfKind(objects, 'v1', 'Node'), leases),
    input: ledger.account(),
  }
}

/**
 * Returns every object as a manifest to apply over a copy that this thread has read. Throws QuorateError unless all of them can be used,
 * because a fix that is only partly applied proves nothing.
 */
export async function readChanges(
  paths: readonly string[],
  defaultNamespace?: string,
  versions?: VersionFactFinder,
): Promise<UnknownObject[]> {
  const ledger = new Ledger()
  const { gaps } = ledger
  const files = paths.flatMap((path) => componentFilesOf(path) ?? path)
  if (files.length === 0) return []
  const { source, objects: saved, origins, budget } = await readSavedFiles(files, ledger)
  const rendered = new RenderedObjects(saved, origins)
  const objects = withAutoscalers(saved, origins)
  setNamespace(objects, defaultNamespace)
  const uncopied = new UncopiedObjects(ledger)
  const configMaps = new ConfigMaps(objects)
  const loading = { ledger, budget, origins, uncopied, versions, isRegenerated: regeneratedAmong(objects), configMaps, hasClients: false }
  const manifests = load(objects, 'change', loading)
  uncopied.finish([], rendered)
  const problems = gaps.list().map(({ message }) => message)
  if (problems.length === 0) return manifests
  throw new QuorateError('BadSource', [`cannot apply ${source}`, ...problems].join('\n'), {
    remedy: 'Correct or remove those parts, and try again.',
  })
}

/** Returns the manifests with KEDA's autoscalers, and empties the list, so that `load` can release each object. */
function withAutoscalers(manifests: UnknownObject[], origins: SavedFiles['origins']): UnknownObject[] {
  return manifests.splice(0).map((each) => withOriginOf(each, withoutScaledObject(each), origins))
}

/** Does what `kubectl apply -n` does for the manifests that have no namespace. */
function setNamespace(manifests: readonly UnknownObject[], namespace: string | undefined): void {
  if (!namespace) return
  for (const manifest of manifests) if (builtinOf(manifest)?.namespaced) manifest.metadata.namespace ||= namespace
}

/** Returns the converted objects, and empties `saved`. */
function load(saved: UnknownObject[], layer: Saved['layer'], loading: Loading): UnknownObject[] {
  const { ledger, origins, uncopied, calls, versions, isRegenerated, configMaps, hasClients } = loading
  const convert = { stored: asStored, manifest: asManifest, change: asPatch }[layer]
  const { memory } = loading.budget
  const loaded = Array.from(takeEach(saved, memory), (each) => {
    const { apiVersion, kind = '' } = each
    if (isRegenerated(each)) {
      ledger.record('object', kind, irrelevant('A copy creates these objects again'))
      return []
    }
    const object = convert(each, ledger)
    if (!object) return []
    versions?.add(object, { apiVersion, layer, file: origins.get(each)?.source })
    if (!isCopiedKind(kind) || !builtinOf(object)) {
      uncopied.add(object)
      return []
    }
    calls?.add(object)
    if (hasClients && hasData(object)) {
      const problem = `A copy does not hold the values of these ${object.kind}s, because they can be confidential`
      ledger.gaps.add(object.kind ?? '', problem, keyOf(object), 'Add them with kubectl.', likeLiveCopy)
    }
    return withOriginOf(each, removeValuesWith(object, configMaps), origins)
  }).flat()
  memory.reserve(loaded.length * indexBytesPerObject)
  // Changes can be partial, so a later one would not replace an earlier one but lose it.
  return withoutDuplicates(loaded, origins, ledger, { allowsOverrides: layer !== 'change' })
}
