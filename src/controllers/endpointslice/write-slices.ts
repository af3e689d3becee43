/** Finds and writes the EndpointSlices of a Service. The mirroring controller uses it too. */
import { keyOf } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { serviceNameLabel, triggerTimeAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import type { OwnWrites } from '../common/own-writes.js'
import type { View } from '../controller.js'
import { managedByLabel, type SliceChanges } from './slices.js'

const serviceIndex = 'sliceService'

export function indexSlices(view: View): void {
  view.informer<EndpointSlice>(resources.endpointSlices).addIndex(serviceIndex, ({ metadata: { namespace, labels } }) => {
    const service = labels?.[serviceNameLabel]
    return service ? [`${labels[managedByLabel] ?? ''}/${namespace}/${service}`] : []
  })
}

/** Returns the Service's slices that are managed by `manager`. */
export function slicesOf(view: View, key: string, manager: string): readonly EndpointSlice[] {
  return view.lister<EndpointSlice>(resources.endpointSlices).by(serviceIndex, `${manager}/${key}`)
}

interface Writing {
  readonly view: View
  readonly writes: OwnWrites
  readonly triggerTime?: string | undefined
}

export async function writeSlices(key: string, changes: SliceChanges, { view, writes, triggerTime }: Writing): Promise<void> {
  const slices = view.client.resource<EndpointSlice>(resources.endpointSlices)
  const stamped = (slice: EndpointSlice): EndpointSlice => {
    const { [triggerTimeAnnotation]: _, ...annotations } = slice.metadata.annotations ?? {}
    if (triggerTime) annotations[triggerTimeAnnotation] = triggerTime
    return withoutEmptyLists({ ...slice, metadata: { ...slice.metadata, annotations } })
  }
  for (const slice of changes.create) {
    try {
      writes.wrote(key, await slices.create(stamped(slice)))
    } catch (error) {
      if (isNamespaceTerminatingError(error)) return
      throw error
    }
  }
  for (const slice of changes.update) writes.wrote(key, await slices.update(stamped(slice)))
  for (const slice of changes.remove) {
    const { namespace = '', name = '' } = slice.metadata
    await ignoreNotFound(slices.delete(namespace, name))
    writes.deleted(key, keyOf(slice))
  }
}

/**
 * Omits empty lists to match upstream, whose controllers write protobuf. The slice of a Service without pods then has null in those fields.
 */
function withoutEmptyLists({ endpoints, ports, ...slice }: EndpointSlice): EndpointSlice {
  return { ...slice, ...(endpoints?.length ? { endpoints } : {}), ...(ports?.length ? { ports } : {}) } as EndpointSlice
}
