/** Files of a volume that lie where others of it do: the last one written stays, and nobody chose which (core/v1). */
import { isNothing } from '../../codec/emptied.js'
import type { Volume, VolumeProjection } from '../../types/core-v1.js'

interface Place {
  readonly path: string
  /** Within a projected volume, what brings the file. */
  readonly source: string
}

type Items = readonly { readonly path?: string }[] | undefined

const textOf = ({ path, source }: Place) => (source ? `"${path}" (${source})` : `"${path}"`)

export function overlapWarnings(warnings: string[], { name, configMap, secret, downwardAPI, projected }: Volume): void {
  const look = (kind: string, places: readonly Place[]) => {
    places.forEach((place, i) => {
      for (let j = 0; j < i; j++) {
        const other = places[j] as Place
        if (isWithin(place.path, other.path) || isWithin(other.path, place.path))
          warnings.push(`volume "${name}" (${kind}): overlapping paths: ${textOf(place)} with ${textOf(other)}`)
      }
    })
  }
  if (configMap) look(`ConfigMap "${configMap.name ?? ''}"`, addPlaces([], configMap.items))
  if (secret) look(`Secret "${secret.secretName ?? ''}"`, addPlaces([], secret.items))
  if (downwardAPI) look('DownwardAPI', addPlaces([], downwardAPI.items))
  if (!projected?.sources) return
  for (const source of projected.sources) if (isNothing(source)) warnings.push(`volume "${name}" (Projected) has no sources provided`)
  look('Projected', projected.sources.reduce(addProjected, []))
}

function addProjected(
  places: Place[],
  { configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle }: VolumeProjection,
): Place[] {
  if (configMap?.items) return addPlaces(places, configMap.items, `ConfigMap "${configMap.name ?? ''}"`)
  if (secret?.items) return addPlaces(places, secret.items, `Secret "${secret.name ?? ''}"`)
  if (downwardAPI?.items) return addPlaces(places, downwardAPI.items, 'DownwardAPI')
  if (serviceAccountToken) return addPlaces(places, [serviceAccountToken], 'ServiceAccountToken')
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

const isWithin = (path: string, other: string) => path === other || (path.startsWith(other) && path[other.length] === '/')
