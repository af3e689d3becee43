/** One possible fix for each drill that needs only the API, and the cause that the doctor must report to show that it can be diagnosed. */
import type { GroupVersionResource } from '../../api/object.js'
import { resources } from '../../client/resources.js'
import type { DrillContext } from '../drill.js'
import { patchNode } from '../nodes.js'

export interface Rehearsed {
  repair(context: DrillContext): Promise<unknown>
  /** Undefined if the doctor reports nothing, because the objects behave as they are specified. */
  readonly cause: RegExp | undefined
}

const patch = (of: GroupVersionResource, name: string, body: unknown) => (context: DrillContext) =>
  context.client.resource(of).patch(context.namespace, name, { type: 'strategic', body })
const drop =
  (of: GroupVersionResource, name: string) =>
  ({ client, namespace }: DrillContext) =>
    client.resource(of).delete(namespace, name)
const container = (name: string, change: object) =>
  patch(resources.deployments, name, { spec: { template: { spec: { containers: [{ name, ...change }] } } } })
const everyNode = (change: object) => async (context: DrillContext) => {
  const { items } = await context.client.resource(resources.nodes).list()
  await Promise.all(items.map((node) => patchNode(context, node, change)))
}

const addClass = async ({ client }: DrillContext) => {
  const classes = client.resource(resources.storageClasses)
  const { metadata: _, ...like } = await classes.get('', 'standard')
  await classes.create({ ...like, metadata: { name: 'shop-ssd' } })
}

const image = 'registry.example.com/shop/shopfront:2.4.0'

export const rehearsed: Readonly<Record<string, Rehearsed>> = {
  payments: {
    repair: patch(resources.configMaps, 'payments', { data: { TIMEOUT_SECONDS: '30' } }),
    cause: /has no key TIMEOUT_SECONDS/,
  },
  shopfront: { repair: container('shopfront', { image }), cause: /shopfront:2\.4\.0\+1187/ },
  recommendations: { repair: container('recommendations', { resources: { requests: { cpu: '500m' } } }), cause: /cpu/ },
  newsletter: { repair: patch(resources.deployments, 'newsletter', { spec: { replicas: 1 } }), cause: undefined },
  wishlist: { repair: everyNode({ spec: { unschedulable: null } }), cause: /cordoned|unschedulable/i },
  vouchers: { repair: patch(resources.deployments, 'vouchers', { spec: { paused: false } }), cause: undefined },
  checkout: { repair: drop(resources.deployments, 'checkout-loadtest'), cause: /quota/i },
  pictures: { repair: everyNode({ metadata: { labels: { 'shop.example.com/disk': 'fast' } } }), cause: /shop\.example\.com\/disk=fast/ },
  stock: { repair: everyNode({ spec: { taints: [] } }), cause: /taint.*shop\.example\.com\/reserved/ },
  returns: {
    repair: ({ client }) => client.resource(resources.validatingWebhookConfigurations).delete('', 'image-policy.shop.example.com'),
    cause: /ValidatingWebhookConfiguration image-policy/,
  },
  cart: { repair: patch(resources.services, 'cart', { spec: { selector: { app: 'cart' } } }), cause: /selects app=carts/ },
  search: { repair: patch(resources.services, 'search', { spec: { ports: [{ port: 80, targetPort: 8080 }] } }), cause: /has targetPort 80/ },
  invoices: { repair: addClass, cause: /StorageClass shop-ssd does not exist/ },
  prices: {
    repair: patch(resources.roleBindings, 'price-reader', { subjects: [{ kind: 'ServiceAccount', name: 'price-import' }] }),
    cause: undefined,
  },
}
