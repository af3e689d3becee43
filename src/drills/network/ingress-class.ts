/** The IngressClass that the tasks name. No controller implements it. */
import { resources } from '../../client/resources.js'
import type { DrillContext } from '../drill.js'
import { lookUpGlobal } from '../lookup.js'
import { ownLabel, startUsing, stopUsing } from '../shared-objects.js'

const userLabel = 'quorate.dev/ingress-class'

export async function installIngressClass(context: DrillContext): Promise<void> {
  await startUsing(context, userLabel)
  if (await lookUpGlobal(context, resources.ingressClasses, 'shop')) return
  await context.client
    .resource(resources.ingressClasses)
    .create({ metadata: { name: 'shop', labels: { [ownLabel]: 'true' } }, spec: { controller: 'shop.example.com/ingress' } })
}

export async function removeIngressClass(context: DrillContext): Promise<void> {
  if (await stopUsing(context, userLabel))
    await context.client.resource(resources.ingressClasses).deleteCollection({ labelSelector: ownLabel })
}
