/** Restricts a pod to the zones and regions in the labels of its PVs. These labels predate PV node affinity. */
import { sameJson } from '../../../api/same-json.js'
import type { Node, PersistentVolume } from '../../../api/types/core-v1.js'
import type { StorageClass } from '../../../api/types/storage-v1.js'
import { objectHint } from '../../framework/events.js'
import { always, hints, type Plugin, skip } from '../../framework/plugin.js'
import { unresolvable } from '../../framework/status.js'
import { ownClaimHint, claimNames, type StorageListers } from '../volume-binding/claims.js'

const name = 'VolumeZone'
const elsewhere = unresolvable(name, 'node(s) had no available volume zone')

/** Maps each topology label to its stable name. */
const keys: Readonly<Record<string, string>> = {
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
  'topology.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region': 'topology.kubernetes.io/region',
}

interface VolumeTopology {
  readonly key: string
  readonly values: readonly string[]
}

export function volumeZone(storage: StorageListers): Plugin {
  return {
    name,
    events: hints({
      NodeAdd: always,
      NodeUpdateNodeLabel: always,
      PersistentVolumeAdd: always,
      PersistentVolumeClaimAdd: ownClaimHint,
      PersistentVolumeClaimUpdate: ownClaimHint,
      PersistentVolumeUpdate: objectHint<PersistentVolume>((_, now, before) => !before || !sameJson(placesOf(now), placesOf(before))),
      StorageClassAdd: objectHint<StorageClass>((_, { volumeBindingMode }) => volumeBindingMode === 'WaitForFirstConsumer'),
    }),
    preFilter(pod, { nodes }) {
      const places: VolumeTopology[] = []
      for (const claim of claimNames(pod)) {
        const volumeName = storage.claims.lister.get(`${pod.namespace}/${claim}`)?.spec?.volumeName
        if (!volumeName) continue
        const volume = storage.volumes.lister.get(volumeName)
        if (!volume) return unresolvable(name, `persistentvolume "${volumeName}" not found`)
        places.push(...placesOf(volume))
      }
      if (places.length === 0) return skip
      return { filter: (set) => set.keep((slot) => (matchesTopology(nodes.nodes[slot] as Node, places) ? undefined : elsewhere)) }
    },
  }
}

function placesOf({ metadata: { labels } }: PersistentVolume): VolumeTopology[] {
  return Object.keys(keys).flatMap((key) => {
    const value = labels?.[key]
    // Several zones are written as "a__b".
    return value === undefined ? [] : [{ key, values: value.split('__') }]
  })
}

/** Returns whether the node matches the PVs' labels. A node without topology labels always matches, as in a single-zone cluster. */
function matchesTopology({ metadata: { labels = {} } }: Node, places: readonly VolumeTopology[]): boolean {
  if (!Object.keys(keys).some((key) => labels[key] !== undefined)) return true
  return places.every(({ key, values }) => {
    const value = labels[key] ?? labels[keys[key] as string]
    return value !== undefined && values.includes(value)
  })
}
