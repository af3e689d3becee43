/**
 * Adds a finalizer and the Ready condition to each ServiceCIDR (KEP-1880). It removes the finalizer from a terminating one when no Service
 * IP would be orphaned and the API servers have had time to stop allocating from it.
 */
import { findCondition } from '../../api/conditions.js'
import { contains, parseCidr, parseIp } from '../../api/ip.js'
import { keyOf } from '../../api/object.js'
import type { Condition } from '../../api/types/meta-v1.js'
import type { IPAddress, ServiceCIDR } from '../../api/types/networking-v1.js'
import { timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import { applyStatus } from '../common/apply-status.js'
import { finalizerStep, writeFinalizers } from '../common/finalizers.js'
import type { Controller, Outcome, View } from '../controller.js'

const finalizer = 'networking.k8s.io/service-cidr-finalizer'
const managedByLabel = 'ipaddress.kubernetes.io/managed-by'
const allocator = 'ipallocator.k8s.io'
/** API servers observe the deletion and stop allocating from the CIDR within this time. */
const graceMs = 10_000

export function serviceCidrController(): Controller {
  return {
    name: 'service-cidr-controller',
    eventSource: 'service-cidr-controller',
    watches: [
      {
        resource: resources.serviceCidrs,
        // A change to one ServiceCIDR can unblock the deletion of another.
        toKeys: (object, view) => [keyOf(object), ...terminatingKeys(view)],
      },
      { resource: resources.ipAddresses, toKeys: (_object, view, change) => (change === 'delete' ? terminatingKeys(view) : []) },
    ],
    async reconcile(key, view): Promise<Outcome | void> {
      const cidr = view.lister<ServiceCIDR>(resources.serviceCidrs).get(key)
      if (!cidr) return undefined
      const { deletionTimestamp } = cidr.metadata
      if (deletionTimestamp) {
        const all = view.lister<ServiceCIDR>(resources.serviceCidrs).list()
        if (!canDeleteCidr(cidr, all, view.lister<IPAddress>(resources.ipAddresses).list())) return setReady(cidr, terminating, view)
        const leftMs = Date.parse(deletionTimestamp) + graceMs - view.clock.now()
        if (leftMs > 0) return { requeueAfterMs: leftMs }
      }
      const finalizers = finalizerStep(cidr, finalizer, () => false)
      if (finalizers) await writeFinalizers(view.client, resources.serviceCidrs, cidr, finalizers)
      if (!deletionTimestamp) await setReady(cidr, ready, view)
      return undefined
    },
  }
}

const ready = { type: 'Ready', status: 'True', reason: '', message: 'Kubernetes Service CIDR is ready' } as const
const terminating = {
  type: 'Ready',
  status: 'False',
  reason: 'Terminating',
  message: 'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR',
} as const

function terminatingKeys(view: View): readonly string[] {
  const all = view.lister<ServiceCIDR>(resources.serviceCidrs).list()
  return all.filter(({ metadata }) => metadata.deletionTimestamp).map(keyOf)
}

/** Returns whether other ServiceCIDRs cover this one entirely, or cover all of its allocated addresses. */
export function canDeleteCidr(cidr: ServiceCIDR, all: readonly ServiceCIDR[], addresses: readonly IPAddress[]): boolean {
  const own = cidrsOf(cidr)
  const others = all.filter(({ metadata }) => metadata.name !== cidr.metadata.name).flatMap(cidrsOf)
  const isWithin = own.every((each) =>
    others.some((other) => other.family === each.family && other.first <= each.first && other.last >= each.last),
  )
  if (isWithin) return true
  return addresses.every(({ metadata }) => {
    const ip = metadata.labels?.[managedByLabel] === allocator ? parseIp(metadata.name ?? '') : undefined
    return !ip || !own.some((each) => contains(each, ip)) || others.some((other) => contains(other, ip))
  })
}

const cidrsOf = ({ spec }: ServiceCIDR) => (spec?.cidrs ?? []).map(parseCidr).filter((cidr) => cidr !== undefined)

async function setReady(cidr: ServiceCIDR, wanted: Omit<Condition, 'lastTransitionTime'>, view: View): Promise<void> {
  const present = findCondition(cidr, wanted.type)
  if (present?.status === wanted.status && present.message === wanted.message) return
  const { name, uid } = cidr.metadata
  const status = { conditions: [{ ...wanted, lastTransitionTime: timestamp(view.clock.now()) }] }
  const applied = { apiVersion: 'networking.k8s.io/v1', kind: 'ServiceCIDR', metadata: { name, uid }, status }
  await applyStatus(view.client, resources.serviceCidrs, applied, 'service-cidr-controller')
}
