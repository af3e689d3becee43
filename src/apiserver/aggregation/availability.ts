/** Computes the Available condition of an APIService, with upstream's messages. */
import type { APIService, APIServiceCondition } from '../../api/types/apiregistration-v1.js'
import type { Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { timestamp } from '../../base/clock.js'
import type { RemoteApi } from './remote-apis.js'

export interface Availability {
  readonly status: 'True' | 'False'
  readonly reason: string
  readonly message: string
}

export const passed: Availability = { status: 'True', reason: 'Passed', message: 'all checks passed' }

/** An unavailable API would fail discovery and block the deletion of every namespace, so a permissive server presents it as empty. */
export function skipped(why: string): Availability {
  return { status: 'True', reason: 'Simulated', message: `the permissive cluster serves no resources for this API: ${why}` }
}

const failed = (reason: string, message: string): Availability => ({ status: 'False', reason, message })

export const failedDiscovery = (message: string) => failed('FailedDiscoveryCheck', message)

/** Checks the Service and its EndpointSlices. Returns undefined if the backend is ready to be probed. */
export function checkService(
  { service: { namespace, name, port } }: RemoteApi,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Availability | undefined {
  const called = `service/${name} in "${namespace}"`
  if (!service) return failed('ServiceNotFound', `${called} is not present`)
  // Only ClusterIP Services have their ports and endpoints checked.
  if ((service.spec?.type ?? 'ClusterIP') !== 'ClusterIP') return undefined
  const found = service.spec?.ports?.find((each) => each.port === port)
  if (!found) return failed('ServicePortError', `${called} is not listening on port ${port}`)
  if (slices.length === 0) return failed('EndpointsNotFound', `cannot find endpointslices for ${called}`)
  const portName = found.name ?? ''
  const serves = slices.some(
    ({ endpoints, ports }) =>
      endpoints?.some(({ conditions }) => conditions?.ready !== false) &&
      ports?.some((each) => (each.name ?? '') === portName && each.port),
  )
  if (!serves) return failed('MissingEndpoints', `endpointslices for ${called} have no addresses with port name "${portName}"`)
  return undefined
}

/** Returns the updated conditions, or undefined if they are unchanged. lastTransitionTime changes only with the status. */
export function withAvailability({ status }: APIService, availability: Availability, nowMs: number): APIServiceCondition[] | undefined {
  const conditions = status?.conditions ?? []
  const known = conditions.find(({ type }) => type === 'Available')
  if (known?.status === availability.status && known.reason === availability.reason && known.message === availability.message)
    return undefined
  const since = known?.status === availability.status ? known.lastTransitionTime : undefined
  const next: APIServiceCondition = { type: 'Available', ...availability, lastTransitionTime: since ?? timestamp(nowMs) }
  return [...conditions.filter((each) => each !== known), next]
}
