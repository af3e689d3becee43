import type * as k8s from '@kubernetes/client-node'
import { type Pod, resources, startCluster, VirtualClock } from 'quorate'

interface Site extends k8s.KubernetesObject {
  spec: { image: string }
}

declare const objects: { deployment: k8s.V1Deployment; service: k8s.V1Service; job: k8s.V1Job; secret: k8s.V1Secret; site: Site }

await using cluster = await startCluster({ clock: new VirtualClock(), serve: true })
const { client } = cluster
await cluster.clock.advance(cluster.served.url.length)

await client.resource(resources.deployments).create(objects.deployment)
await client.resource(resources.services).update(objects.service)
await client.resource(resources.jobs).updateStatus(objects.job)
await client.resource(resources.secrets).create(objects.secret)
await client.resource<Site>({ group: 'example.com', version: 'v1', resource: 'sites' }).create(objects.site)
await cluster.apply(Object.values(objects))
export const site: Site = await cluster.waitFor<Site>(objects.site, ({ spec }) => spec.image)

export const theirs: k8s.V1Pod = await client.resource(resources.pods).get('default', 'web')
export const ours: Pod = { metadata: { creationTimestamp: '2026-01-01T00:00:00Z' } }

// @ts-expect-error A misspelled field is still an error.
await client.resource(resources.pods).create({ metadata: { name: 'web' }, spec: { containerz: [] } })
// @ts-expect-error So is a misspelled option.
await startCluster({ node: 2 })
// @ts-expect-error And an object of another kind.
await client.resource(resources.pods).create(objects.deployment)
