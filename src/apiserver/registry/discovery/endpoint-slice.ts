import type { EndpointSlice } from '../../../api/types/discovery-v1.js'
import { sameJson } from '../../../api/same-json.js'
import type { Strategy } from '../strategy.js'

/** Drops deprecatedTopology, a v1beta1 field that is read-only in v1. */
function dropTopology({ endpoints }: EndpointSlice): void {
  for (const endpoint of endpoints ?? []) delete endpoint.deprecatedTopology
}

export const endpointSliceStrategy: Strategy<EndpointSlice> = {
  resource: { group: 'discovery.k8s.io', resource: 'endpointslices' },
  prepareForCreate: dropTopology,
  prepareForUpdate(slice, old) {
    if (!sameJson(slice.endpoints, old.endpoints)) dropTopology(slice)
  },
  // Labels count: they say which Service a slice belongs to.
  generation: (slice, old) =>
    !sameJson({ ...slice, metadata: undefined }, { ...old, metadata: undefined }) ||
    !sameJson(slice.metadata.labels ?? {}, old.metadata.labels ?? {}),
}
