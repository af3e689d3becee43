/** Tells a DaemonSet that serves only the node of each pod from one that clients reach on any node, such as an ingress controller. */
import { isHeadless } from '../../controllers/common/service-pods.js'
import { imageParts } from '../../copy/version-facts.js'
import type { Workload } from '../inventory.js'
import type { Backends } from './backends.js'

const isForClients = ({ name = '' }: { readonly name?: string }): boolean => !/metrics|health|probe|prometheus/.test(name)

/** `services` has those that select the workload. */
export function servesOnlyItsNode({ kind, pods }: Workload, services: readonly Backends[]): boolean {
  const hasHostPort = pods[0]?.spec?.containers.some(({ ports }) => ports?.some((port) => port.hostPort && isForClients(port)))
  const isShared = ({ service }: Backends): boolean =>
    !isHeadless(service) && service.spec?.internalTrafficPolicy !== 'Local' && (service.spec?.ports ?? []).some(isForClients)
  // An exporter has a Service or a host port only so that each of its pods can be scraped.
  const isExporter = imageParts(pods[0]?.spec?.containers[0]?.image).name.endsWith('exporter')
  return kind === 'DaemonSet' && (isExporter || (!hasHostPort && !services.some(isShared)))
}
