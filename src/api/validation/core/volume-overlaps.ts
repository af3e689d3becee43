/** Warns about overlapping file paths in a volume, where one file would silently replace another. */
import { warningsMax } from '../../error-limits.js'
import { append } from '../../lists.js'
import { isUnsetOrEmpty } from '../../codec/emptied.js'
import type { Volume, VolumeProjection } from '../../types/core-v1.js'

interface Place {
  readonly path: string
  /** The file's source within a projected volume. */
  readonly source: string
}

type Items = readonly { readonly path?: string | undefined }[] | undefined

const textOf = ({ path, source }: Place) => (source ? `"${path}" (${source})` : `"${path}"`)

export function overlapWarnings(warnings: string[], { name, configMap, secret, downwardAPI, projected }: Volume): void {
  const look = (kind: string, places: readonly Place[]) => {
    if (places.length < 2) return
    const root: PathNode = { ending: [], passing: [] }
    for (const [i, place] of places.entries()) {
      if (warnings.length >= warningsMax) return
      for (const j of insert(root, place.path, i))
        warnings.push(`volume "${name}" (${kind}): overlapping paths: ${textOf(place)} with ${textOf(places[j] as Place)}`)
    }
  }
  if (configMap) look(`ConfigMap "${configMap.name ?? ''}"`, addPlaces([], configMap.items))
  if (secret) look(`Secret "${secret.secretName ?? ''}"`, addPlaces([], secret.items))
  if (downwardAPI) look('DownwardAPI', addPlaces([], downwardAPI.items))
  if (!projected?.sources) return
  for (const source of projected.sources) if (isUnsetOrEmpty(source)) warnings.push(`volume "${name}" (Projected) has no sources provided`)
  look('Projected', projected.sources.reduce(addProjected, []))
}

function addProjected(
  places: Place[],
  { configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle, podCertificate }: VolumeProjection,
): Place[] {
  if (configMap?.items) return addPlaces(places, configMap.items, `ConfigMap "${configMap.name ?? ''}"`)
  if (secret?.items) return addPlaces(places, secret.items, `Secret "${secret.name ?? ''}"`)
  if (downwardAPI?.items) return addPlaces(places, downwardAPI.items, 'DownwardAPI')
  if (serviceAccountToken) return addPlaces(places, [serviceAccountToken], 'ServiceAccountToken')
  if (podCertificate) {
    addPlaces(places, [{ path: podCertificate.certificateChainPath }], 'PodCertificate chain')
    addPlaces(places, [{ path: podCertificate.keyPath }], 'PodCertificate key')
    return addPlaces(places, [{ path: podCertificate.credentialBundlePath }], 'PodCertificate credential bundle')
  }
  if (!clusterTrustBundle) return places
  return addPlaces(places, [clusterTrustBundle], `ClusterTrustBundle "${clusterTrustBundle.name ?? clusterTrustBundle.signerName ?? ''}"`)
}

function addPlaces(places: Place[], items: Items, source = ''): Place[] {
  items?.forEach(({ path = '' }) => {
    let end = path.length
    while (path[end - 1] === '/') end--
    if (end > 0) places.push({ path: path.slice(0, end), source })
  })
  return places
}

/** A node in a tree of path segments, with the indexes of the paths that end at it and of those that continue below it. */
interface PathNode {
  readonly ending: number[]
  readonly passing: number[]
  children?: Map<string, PathNode>
}

/** No file system takes a longer path, so segments beyond this are not compared. */
const segmentsMax = 2048

/** Adds a path to the tree. Returns the indexes of the earlier paths that equal it, contain it or are inside it, in order. */
function insert(root: PathNode, path: string, index: number): number[] {
  const overlapping: number[] = []
  let node = root
  for (const segment of path.split('/', segmentsMax)) {
    append(overlapping, node.ending)
    node.passing.push(index)
    const children = (node.children ??= new Map<string, PathNode>())
    node = children.get(segment) ?? { ending: [], passing: [] }
    children.set(segment, node)
  }
  const found = overlapping.concat(node.ending, node.passing).sort((a, b) => a - b)
  node.ending.push(index)
  return found
}
