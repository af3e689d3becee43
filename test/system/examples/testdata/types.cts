import { type Pod, resources, startCluster } from 'quorate'

export const pod: Promise<Pod> = startCluster().then(({ client }) => client.resource(resources.pods).get('default', 'web'))
