import { timestamp } from '../../../base/clock.js'
import type { APIService } from '../../../api/types/apiregistration-v1.js'
import type { Strategy } from '../strategy.js'

/** An APIService without spec.service is local, so it is always available. */
export const apiServiceStrategy: Strategy<APIService> = {
  resource: { group: 'apiregistration.k8s.io', resource: 'apiservices' },
  generation: 'none',
  allowUnconditionalUpdate: false,
  storagePrefix: 'apiregistration.k8s.io/apiservices',
  prepareForCreate(service, { clock }) {
    service.status = service.spec?.service
      ? {}
      : {
          conditions: [
            {
              type: 'Available',
              status: 'True',
              reason: 'Local',
              message: 'Local APIServices are always available',
              lastTransitionTime: timestamp(clock.now()),
            },
          ],
        }
  },
}
