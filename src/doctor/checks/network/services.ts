/** The selectors, ports and endpoints of Services. */
import { keyOf } from '../../../api/object.js'
import type { Service, ServicePort } from '../../../api/types/core-v1.js'
import type { EndpointSlice } from '../../../api/types/discovery-v1.js'
import { guard, jsonPatch } from '../../objects/kubectl.js'
import { readObject } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf } from '../../objects/subject.js'

/** Returns the subject that stands for a Service's choice of pods. */
export const selectorSubject = (service: Service): Subject => subjectOf('Selector', service)

/** Formats labels as in "app=web,tier=front". */
export const labelsText = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',')

/** Returns the EndpointSlices of one Service, which may be outside the view. A large cluster has too many to list them all. */
export async function slicesOf(cluster: Snapshot, { metadata: { namespace = '', name } }: Service): Promise<readonly EndpointSlice[]> {
  const query = `labelSelector=${encodeURIComponent(`kubernetes.io/service-name=${name}`)}`
  const path = `/apis/discovery.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/endpointslices?${query}`
  return (await readObject<{ readonly items?: readonly EndpointSlice[] }>(cluster, path))?.items ?? []
}

export const serviceText = (service: Service): string => `Service ${keyOf(service)}`

/** Returns a list such as "80, 443". */
export const portNumbers = (ports: readonly { readonly port: number }[]): string => ports.map(({ port }) => port).join(', ')

/** Returns the command that sets fields in some ports of a Service. It fails if one of those ports has moved in the list. */
export function servicePortPatch(service: Service, ports: readonly ServicePort[], fields: Partial<ServicePort>): string {
  const operations = ports.flatMap((port) => {
    const path = `/spec/ports/${service.spec?.ports?.indexOf(port)}`
    return [
      ...guard(path, { port: port.port, protocol: port.protocol }),
      ...Object.entries(fields).map(([field, value]) => ({ op: 'add' as const, path: `${path}/${field}`, value })),
    ]
  })
  return jsonPatch(subjectOf('Service', service), ...operations)
}

export const apiServerEndpoints = (cluster: Snapshot): Promise<EndpointSlice | undefined> =>
  readObject(cluster, '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes')
