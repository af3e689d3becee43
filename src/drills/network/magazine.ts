import { resources } from '../../client/resources.js'
import { lookUp } from '../lookup.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'
import { ingressClassOf, ingressRoutes } from './ingress.js'
import { installIngressClass, removeIngressClass } from './ingress-class.js'
import { createBackends, reaches, type Route } from './routing.js'

const host = 'magazine.example.com'
const wanted: readonly Route[] = [
  { path: '/media', backend: 'media' },
  { path: '/', backend: 'articles' },
]

export const magazine: Drill = task({
  id: 'magazine',
  area: 'network',
  domain: 'networking',
  level: 2,
  title: 'Publish the magazine with an Ingress',
  complaint: `Create an Ingress named magazine with the class shop, only for the host ${host}. Send /media and everything under it to the Service media, and all other paths to the Service articles. Both use port 80. The cluster has no ingress controller, so the check evaluates the rules, which must work with any controller.`,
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
  async inject(context) {
    await installIngressClass(context)
    await createBackends(context, ['articles', 'media'])
  },
  async evaluate(context) {
    const found = await lookUp(context, resources.ingresses, 'magazine')
    const spec = found?.spec
    const routes = await ingressRoutes(context, found, host)
    return {
      goals: [
        [ingressClassOf(found) === 'shop', 'there is no Ingress magazine with the class shop'],
        [await reaches(context, routes, wanted, 'media'), `requests under ${host}/media do not reach Service media`],
        [await reaches(context, routes, wanted, 'articles'), `other requests for ${host} do not reach Service articles`],
      ],
      rules: [[!spec?.defaultBackend && (spec?.rules ?? []).every((rule) => rule.host === host), 'the Ingress also serves other hosts']],
    }
  },
  undo: removeIngressClass,
})
