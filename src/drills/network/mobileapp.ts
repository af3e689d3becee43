import { applyCommand, task } from '../task.js'
import type { Drill } from '../drill.js'
import { entranceAt } from './gateway/entrance.js'
import { installGatewayApi, removeGatewayApi } from './gateway/install.js'
import { gatewayObject } from './gateway/objects.js'
import { gatewayGroup } from './gateway/schema-parts.js'
import { createBackends, type Route, reaches } from './routing.js'

const host = 'app.example.com'
const gateway = gatewayObject('Gateway', 'mobile', { gatewayClassName: 'shop', listeners: [{ name: 'http', protocol: 'HTTP', port: 80 }] })
const httpRoute = gatewayObject('HTTPRoute', 'mobile', {
  parentRefs: [{ name: 'mobile' }],
  hostnames: [host],
  rules: [
    { matches: [{ path: { type: 'PathPrefix', value: '/v2' } }], backendRefs: [{ name: 'api-v2', port: 80 }] },
    { backendRefs: [{ name: 'api-v1', port: 80 }] },
  ],
})

const wanted: readonly Route[] = [
  { path: '/v2', backend: 'api-v2' },
  { path: '/', backend: 'api-v1' },
]

export const mobileapp: Drill = task({
  id: 'mobileapp',
  area: 'network',
  domain: 'networking',
  level: 3,
  title: 'Route the mobile app through a Gateway',
  complaint: `Create a Gateway named mobile with the class shop and an HTTP listener on port 80. Attach an HTTPRoute named mobile, only for the host ${host}. It must send /v2 and everything under it to the Service api-v2, and all other paths to api-v1, both on port 80 and with the URL unchanged. The cluster has no Gateway controller, so the check evaluates the rules.`,
  hints: [
    `Both kinds are in ${gatewayGroup}/v1. A Gateway has a gatewayClassName, and listeners with a name, protocol and port.`,
    'An HTTPRoute has parentRefs, hostnames and rules. Each rule has matches, such as a path of type PathPrefix, and backendRefs.',
  ],
  solution: {
    fault: 'The Gateway defines where traffic enters. The HTTPRoute attaches to it through parentRefs and selects the backends.',
    find: ['kubectl get services -n drill-mobileapp'],
    mend: [applyCommand('drill-mobileapp', gateway, httpRoute)],
  },
  async inject(context) {
    await installGatewayApi(context)
    await createBackends(context, ['api-v1', 'api-v2'])
  },
  async evaluate(context) {
    const { className, routes, problem } = await entranceAt(context, { name: 'mobile', protocol: 'HTTP', port: 80, host })
    return {
      goals: [
        [className === 'shop', problem ?? 'no Gateway mobile of the class shop listens for HTTP on port 80'],
        [await reaches(context, routes, wanted, 'api-v2'), problem ?? `requests under ${host}/v2 do not reach Service api-v2`],
        [await reaches(context, routes, wanted, 'api-v1'), problem ?? `other requests for ${host} do not reach Service api-v1`],
      ],
    }
  },
  undo: removeGatewayApi,
})
