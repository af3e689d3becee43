import { cloneJson } from '../../../api/clone-json.js'
import type { Endpoints, Service } from '../../../api/types/core-v1.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { ResourceClient } from '../../../client/client.js'
import type { ServiceAllocator } from '../../allocators/service-allocator.js'
import type { Strategy } from '../strategy.js'
import { alignClusterIps, dropFieldsOfOldType, dropTrafficPolicy, keepAllocated } from './service-fields.js'

export interface ServiceDeps {
  readonly allocator: ServiceAllocator
  readonly endpoints: Pick<ResourceClient<Endpoints>, 'delete'>
}

/** Allocates a Service's IPs and ports as part of each write. Tests can omit the allocator to skip that. */
export function serviceStrategy({ allocator, endpoints }: Partial<ServiceDeps> = {}): Strategy<Service> {
  return {
    resource: { group: '', resource: 'services' },
    generation: 'none',
    allowCreateOnUpdate: true,
    // Upstream keeps Services apart from their endpoints under this prefix; tools that read the store look there.
    storagePrefix: 'services/specs',
    prepareForCreate(service) {
      service.status = { loadBalancer: {} }
      alignClusterIps((service.spec ??= {}), undefined)
      dropTrafficPolicy(service.spec)
      allocator?.initIpFamilies(service, undefined)
    },
    prepareForUpdate(service, old) {
      service.status = cloneJson(old.status ?? { loadBalancer: {} })
      keepAllocated((service.spec ??= {}), old.spec ?? {})
      alignClusterIps(service.spec, old.spec)
      allocator?.initIpFamilies(service, old)
      dropFieldsOfOldType(service, old)
      dropTrafficPolicy(service.spec)
    },
    selectableFields: {
      'spec.clusterIP': (service) => service.spec?.clusterIP ?? '',
      'spec.type': (service) => service.spec?.type ?? '',
    },
    ...(allocator
      ? {
          beforeWrite: (service, old, context) => allocator.allocate(service, old, !context.dryRun),
          async afterDelete(service) {
            // Delete the Endpoints immediately, so that a new Service with this name cannot inherit them.
            if (endpoints) await ignoreNotFound(endpoints.delete(service.metadata.namespace ?? '', service.metadata.name ?? ''))
            await allocator.releaseAll(service)
          },
        }
      : {}),
  }
}
