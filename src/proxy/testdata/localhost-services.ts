/** The Services for which localhost-listeners.json was recorded. Each has the next NodePort from 30001. */
import type { Service, ServiceSpec } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { type EndpointOptions, service, slice, terminating } from './objects.js'

export const localNode = 'here'

interface Variant {
  readonly spec?: Partial<ServiceSpec>
  readonly protocol?: 'UDP'
  readonly endpoint?: Omit<EndpointOptions, 'address'>
}

const variants: Readonly<Record<string, Variant>> = {
  remote: { endpoint: {} },
  'without-endpoints': {},
  udp: { protocol: 'UDP', endpoint: {} },
  unready: { endpoint: { conditions: { ready: false, serving: false } } },
  terminating: { endpoint: { conditions: terminating } },
  'external-local': { spec: { externalTrafficPolicy: 'Local' }, endpoint: { nodeName: localNode } },
  'external-remote': { spec: { externalTrafficPolicy: 'Local' }, endpoint: {} },
  'internal-remote': { spec: { internalTrafficPolicy: 'Local' }, endpoint: {} },
  'load-balancer': { spec: { type: 'LoadBalancer' }, endpoint: {} },
}

export const localhostServices: readonly { service: Service; slices: EndpointSlice[] }[] = Object.entries(variants).map(
  ([name, { spec, protocol = 'TCP', endpoint }], index) => {
    const clusterIPs = [`10.96.0.${index + 10}`, `fd00::${index + 10}`]
    const port = { nodePort: 30001 + index, protocol }
    const slices = endpoint && [
      slice(name, [{ address: '10.244.1.2', ...endpoint }], { protocol }),
      slice(name, [{ address: 'fd01::2', ...endpoint }], { protocol, name: `${name}-2`, addressType: 'IPv6' }),
    ]
    return {
      service: service(name, { type: 'NodePort', clusterIPs, ipFamilyPolicy: 'RequireDualStack', port, ...spec }),
      slices: slices ?? [],
    }
  },
)
