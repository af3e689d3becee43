import type { StatefulSet } from '../../api/types/apps-v1.js'
import { resources } from '../../client/resources.js'
import { demoImage } from '../../manifests/images.js'
import { backendsOf } from '../checks.js'
import { lookUp } from '../lookup.js'
import { create } from '../objects.js'
import { applyCommand, task } from '../task.js'
import type { Drill } from '../drill.js'

const labels = { app: 'cache' }
const members: StatefulSet = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'cache' },
  spec: {
    serviceName: 'cache-peers',
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'cache', image: demoImage }] } },
  },
}

export const pagecache: Drill = task({
  id: 'pagecache',
  area: 'network',
  domain: 'networking',
  level: 2,
  title: 'Create a DNS name for each cache member',
  complaint:
    'The members of the StatefulSet cache must find each other on port 80. Create the Service that provides a DNS name for each member. A lookup of the Service itself must return the addresses of the members, not a virtual IP.',
  hints: [
    'The StatefulSet already names its Service: kubectl get statefulset cache -o yaml -n drill-pagecache',
    'A headless Service has clusterIP: None.',
  ],
  solution: {
    fault: 'A headless Service with the name in spec.serviceName publishes records such as cache-0.cache-peers.',
    find: ["kubectl get statefulset cache -o jsonpath='{.spec.serviceName}' -n drill-pagecache"],
    mend: [
      applyCommand('drill-pagecache', {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'cache-peers' },
        spec: { clusterIP: 'None', selector: labels, ports: [{ port: 80 }] },
      }),
    ],
  },
  inject: (context) => create(context, members),
  async evaluate(context) {
    const found = await lookUp(context, resources.services, 'cache-peers')
    const named = (await backendsOf(context, 'cache-peers')).filter(({ pod }) => pod.spec?.subdomain === 'cache-peers')
    return {
      goals: [
        [named.length >= 2, 'the Service that the StatefulSet names does not lead to both members'],
        [named.length > 0 && found?.spec?.clusterIP === 'None', 'a lookup of the Service does not return the addresses of the members'],
      ],
    }
  },
})
