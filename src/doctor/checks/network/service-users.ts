import { visible } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf } from '../../objects/subject.js'
import { configurationsIn } from '../control-plane/webhook-rules.js'
import { routesOf, serviceBackendsOf } from '../../resources/gateway-api.js'
import { ingressRoutesOf } from './ingress-routes.js'

/** Returns the known objects that route to each Service, keyed by its "namespace/name". They fail if it has no pods. */
export async function serviceUsers(cluster: Snapshot): Promise<ReadonlyMap<string, readonly Subject[]>> {
  const { ingresses = [], apiServices = [] } = cluster.known
  const users = new Map<string, readonly Subject[]>()
  const add = (user: Subject, { namespace = user.namespace, name }: Partial<Subject>) => {
    const key = `${namespace}/${name}`
    users.set(key, [...(users.get(key) ?? []), user])
  }
  for (const { ingress, backend } of ingresses.flatMap(ingressRoutesOf)) add(ingress, backend)
  for (const route of await routesOf((of) => visible(cluster, of))) for (const each of serviceBackendsOf(route)) add(route.subject, each)
  for (const { subject, object } of configurationsIn(cluster.known))
    for (const { clientConfig } of object.webhooks ?? []) if (clientConfig.service) add(subject, clientConfig.service)
  for (const each of apiServices) if (each.spec?.service) add(subjectOf('APIService', each), each.spec.service)
  return users
}
