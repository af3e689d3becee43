import { resources } from '../../client/resources.js'
import { lookUp } from '../lookup.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'
import { createBackends, reaches } from './routing.js'

const host = 'magazine.example.com'

export const magazine: Drill = task({
  id: 'magazine',
  area: 'network',
  domain: 'networking',
  level: 2,
  title: 'Publish the magazine with an Ingress',
  complaint: `Create an Ingress named magazine with the class shop, only for the host ${host}. Send /media and everything under it to the Service media, and all other paths to the Service articles. Both use port 80. The cluster has no ingress controller, so the check evaluates the rules.`,
  hints: [
    'See the examples in: kubectl create ingress --help',
    'A rule matches the paths under its own only with pathType: Prefix. In kubectl, end the path with "*".',
  ],
  solution: {
    fault: 'The Ingress needs two Prefix paths. The longest matching path wins, so their order does not matter.',
    find: ['kubectl get services -n drill-magazine'],
    mend: [
      `kubectl create ingress magazine --class=shop --rule='magazine.example.com/media*=media:80' --rule='magazine.example.com/*=articles:80' -n drill-magazine`,
    ],
  },
  inject: (context) => createBackends(context, ['articles', 'media']),
  async evaluate(context) {
    const { spec } = (await lookUp(context, resources.ingresses, 'magazine')) ?? {}
    const paths = (spec?.rules ?? []).filter((rule) => rule.host === host).flatMap(({ http }) => http?.paths ?? [])
    const routes = [...paths, ...(spec?.defaultBackend ? [{ path: '/', pathType: 'Prefix', backend: spec.defaultBackend }] : [])].map(
      ({ path = '/', pathType, backend: { service } }) => ({
        path,
        isExact: pathType === 'Exact',
        backend: service?.port?.number === 80 ? service.name : undefined,
      }),
    )
    return {
      goals: [
        [spec?.ingressClassName === 'shop', 'there is no Ingress magazine with the class shop'],
        [
          await reaches(context, routes, ['/media', '/media/cover.jpg'], 'media'),
          `requests under ${host}/media do not reach Service media`,
        ],
        [await reaches(context, routes, ['/', '/spring/shoes'], 'articles'), `other requests for ${host} do not reach Service articles`],
      ],
      rules: [[!spec?.defaultBackend && (spec?.rules ?? []).every((rule) => rule.host === host), 'the Ingress also serves other hosts']],
    }
  },
})
