import { applyCommand, task } from '../task.js'
import type { Drill } from '../drill.js'
import { type GatewaySpec, gatewayGroup, type HttpRouteSpec, installGatewayApi, itemsOf, removeGatewayApi, specOf } from './gateway-api.js'
import { createBackends, type Route, reaches } from './routing.js'

const host = 'app.example.com'
const object = (kind: string, spec: GatewaySpec | HttpRouteSpec) => ({
  apiVersion: `${gatewayGroup}/v1`,
  kind,
  metadata: { name: 'mobile' },
  spec,
})
const gateway = object('Gateway', { gatewayClassName: 'shop', listeners: [{ name: 'http', protocol: 'HTTP', port: 80 }] })
const httpRoute = object('HTTPRoute', {
  parentRefs: [{ name: 'mobile' }],
  hostnames: [host],
  rules: [
    { matches: [{ path: { type: 'PathPrefix', value: '/v2' } }], backendRefs: [{ name: 'api-v2', port: 80 }] },
    { backendRefs: [{ name: 'api-v1', port: 80 }] },
  ],
})

function routesOf(route: HttpRouteSpec | undefined): readonly Route[] {
  return itemsOf(route?.rules).flatMap(({ matches, backendRefs }) => {
    const [first, ...others] = itemsOf(backendRefs)
    const backend = first?.port === 80 && others.length === 0 ? first.name : undefined
    // A rule without matches applies to every path.
    const paths = itemsOf(matches).length > 0 ? itemsOf(matches).map(({ path }) => path) : [undefined]
    return paths.map((path) => ({ path: `${path?.value ?? '/'}`, isExact: (path?.type ?? 'PathPrefix') !== 'PathPrefix', backend }))
  })
}

export const mobileapp: Drill = task({
  id: 'mobileapp',
  area: 'network',
  domain: 'networking',
  level: 3,
  title: 'Route the mobile app through a Gateway',
  complaint: `Create a Gateway named mobile with the class shop and an HTTP listener on port 80. Attach an HTTPRoute named mobile for the host ${host}. It must send /v2 and everything under it to the Service api-v2, and all other paths to api-v1, both on port 80. The cluster has no Gateway controller, so the check evaluates the rules.`,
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
    const entry = await specOf<GatewaySpec>(context, 'Gateway', 'mobile')
    const route = await specOf<HttpRouteSpec>(context, 'HTTPRoute', 'mobile')
    const listener = itemsOf(entry?.listeners).find(
      ({ name, protocol, port, hostname = host }) =>
        name && protocol === 'HTTP' && port === 80 && [host, '*.example.com'].includes(hostname),
    )
    const isAttached = itemsOf(route?.parentRefs).some(
      ({ name, namespace = context.namespace, sectionName = listener?.name }) =>
        listener && name === 'mobile' && namespace === context.namespace && sectionName === listener.name,
    )
    const routes = isAttached && itemsOf(route?.hostnames).includes(host) ? routesOf(route) : []
    return {
      goals: [
        [listener && entry?.gatewayClassName === 'shop', 'no Gateway mobile of the class shop listens for HTTP on port 80'],
        [await reaches(context, routes, ['/v2', '/v2/cart'], 'api-v2'), `requests under ${host}/v2 do not reach Service api-v2`],
        [await reaches(context, routes, ['/', '/cart'], 'api-v1'), `other requests for ${host} do not reach Service api-v1`],
      ],
    }
  },
  undo: removeGatewayApi,
})
