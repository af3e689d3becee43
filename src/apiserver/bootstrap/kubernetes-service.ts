import { isReady } from '../../api/conditions.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Service } from '../../api/types/core-v1.js'
import type { IPAddress, ServiceCIDR } from '../../api/types/networking-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import { formatIp, parseCidr } from '../../api/ip.js'
import type { ServerAccess } from '../access.js'

export interface KubernetesServiceOptions {
  /** --service-cluster-ip-range, the default family first. */
  readonly cidrs: readonly string[]
  /** The port that this server listens on. */
  readonly port: number
  readonly clock: Clock
  readonly signal: AbortSignal
}

const retryMs = 200
const triesMax = 50
/** An IPAddress of this age without a Service was leaked by a server that crashed between the two writes. */
const leakedAfterMs = 10_000

/** Creates the default/kubernetes Service at the first IP of the Service CIDR. */
export async function ensureKubernetesService(access: ServerAccess, options: KubernetesServiceOptions): Promise<void> {
  const { clock, signal, port } = options
  const [cidr] = options.cidrs.flatMap((text) => parseCidr(text) ?? [])
  if (!cidr) return
  const address = formatIp({ family: cidr.family, value: cidr.first + 1n })
  const services = access.client.resource<Service>(resources.services)
  for (let tries = 0; ; tries++) {
    if (await ignoreNotFound(services.get('default', 'kubernetes'))) return
    try {
      await services.create(kubernetesService(address, port))
      return
    } catch (error) {
      if (hasReason(error, 'AlreadyExists')) return
      // Another server may have taken the address a moment ago, for the same Service.
      if (!hasReason(error, 'Invalid') || tries >= triesMax) throw error
      await freeLeakedAddress(access, address, clock)
      await clock.sleep(retryMs, signal)
    }
  }
}

function kubernetesService(address: string, port: number): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'kubernetes', namespace: 'default', labels: { component: 'apiserver', provider: 'kubernetes' } },
    spec: {
      type: 'ClusterIP',
      clusterIP: address,
      ipFamilyPolicy: 'SingleStack',
      internalTrafficPolicy: 'Cluster',
      sessionAffinity: 'None',
      ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: port }],
    },
  }
}

async function freeLeakedAddress(access: ServerAccess, address: string, clock: Clock): Promise<void> {
  const client = access.client.resource<IPAddress>(resources.ipAddresses)
  try {
    const found = await client.get('', address)
    const created = Date.parse(found.metadata.creationTimestamp ?? '')
    if (clock.now() - created > leakedAfterMs) await client.delete('', address, { preconditions: { uid: found.metadata.uid } })
  } catch (error) {
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
  }
}

/** Creates the "kubernetes" ServiceCIDR from --service-cluster-ip-range (KEP-1880) and marks it Ready immediately. */
export async function ensureServiceCidr(
  access: ServerAccess,
  { cidrs, clock }: Pick<KubernetesServiceOptions, 'cidrs' | 'clock'>,
): Promise<void> {
  const client = access.client.resource<ServiceCIDR>(resources.serviceCidrs)
  const existing = await ignoreNotFound(client.get('', 'kubernetes'))
  try {
    const stored =
      existing ??
      (await client.create({
        apiVersion: 'networking.k8s.io/v1',
        kind: 'ServiceCIDR',
        metadata: { name: 'kubernetes' },
        spec: { cidrs: [...cidrs] },
      }))
    if (isReady(stored)) return
    const message = 'Kubernetes default Service CIDR is ready'
    const conditions = [{ type: 'Ready', status: 'True', message, lastTransitionTime: timestamp(clock.now()) }]
    const body = { apiVersion: 'networking.k8s.io/v1', kind: 'ServiceCIDR', metadata: { name: 'kubernetes' }, status: { conditions } }
    const writer = { subresource: 'status', fieldManager: 'kubernetes-service-cidr-controller' }
    await client.patch('', 'kubernetes', { type: 'apply', body, force: true }, writer)
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists') && !hasReason(error, 'Conflict')) throw error
  }
}
