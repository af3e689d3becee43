import type { Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create, service } from '../objects.js'
import { isServed } from './service-ports.js'

const listens = '8080'
const command = ['sh', '-c', `trap 'exit 0' TERM; echo "listening on :$PORT"; httpd -f -p "$PORT" -h /www & wait`]

export const search: Drill = {
  id: 'search',
  area: 'network',
  domain: 'networking',
  runsOn: 'any',
  level: 2,
  title: 'Product search is down',
  complaint:
    'Every search returns "502 Bad Gateway". The search pods are ready and the Service has endpoints, but the proxy in front of it logs "connection refused" for every request. This started when we moved search behind the new proxy.',
  hints: [
    'A running pod is not necessarily reachable. Which pod port does the Service send requests to?',
    'Find the port that the application listens on: kubectl logs deployment/search -n drill-search',
    'Compare that port with the targetPort of the Service: kubectl describe service search -n drill-search',
  ],
  solution: {
    fault: 'The Service search sends requests to port 80 of its pods (targetPort), but the application listens on 8080.',
    find: ['kubectl logs deployment/search -n drill-search', 'kubectl describe service search -n drill-search'],
    mend: [`kubectl patch service search -n drill-search -p '{"spec":{"ports":[{"port":80,"targetPort":8080}]}}'`],
  },
  inject: (context) =>
    create(
      context,
      app({
        name: 'search',
        container: { command, env: [{ name: 'PORT', value: listens }], ports: [{ containerPort: Number(listens) }] },
      }),
      service('search', { app: 'search' }, 80),
    ),
  async faults(context) {
    return (await isServed(context, 'search')) ? replicasMissing(context, 'search', 2) : ['connections to Service search are refused']
  },
}
