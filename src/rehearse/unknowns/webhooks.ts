/** Names the webhooks on which a result depends, and for which a copy cannot stand in. */
import { controlPlaneUrl } from '../../api/stand-ins.js'
import type { UnknownObject } from '../../api/object.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { ValidatingWebhook } from '../../api/types/admissionregistration-v1.js'
import type { Service } from '../../api/types/core-v1.js'
import type { Omission } from '../../availability/rehearsal.js'
import { objectsByKey } from '../../copy/copy.js'
import { inferredAnnotation } from '../../copy/seed/inferred.js'
import { coversPodRequest } from '../admission/rules.js'
import { isWebhookConfiguration } from '../explain/shared-services.js'
import type { Inventory, Workload } from '../inventory.js'
import { someOf } from '../phrases.js'

type Labels = Readonly<Record<string, string>> | undefined

/** Returns an omission for each webhook that covers the eviction of one of the workloads. A real one can delay or deny a drain. */
export function evictionWebhooks(inventory: Inventory, evicted: readonly Workload[]): Omission[] {
  const found: Omission[] = []
  for (const { configuration, webhook } of inventory.objects.filter(isWebhookConfiguration).flatMap(webhooksOf)) {
    const rules = webhook.rules?.filter((rule) => coversPodRequest(rule, 'eviction')) ?? []
    // An object selector sees the Eviction, which lacks the labels of its pod.
    const covered = rules.length > 0 ? selectedBy(webhook, evicted, inventory, () => [{}]) : []
    if (covered.length === 0) continue
    const hedge = webhook.matchConditions?.length ? ', if its matchConditions allow' : ''
    const cause = `The webhook ${webhook.name} of ${configuration} decides the evictions of ${someOf(covered)}${hedge}.`
    const facts = `${cause} A copy cannot call it, and assumes that it admits them.`
    const remedy = 'Check that it lets a drain finish in time, and then accept the risk in a baseline.'
    found.push({ subject: `${configuration} (evictions)`, message: `${facts} ${remedy}` })
  }
  return found
}

/** Returns an omission for each webhook without which the workloads get no new pods, and whose server the source does not show. */
export function unlocatedWebhooks(inventory: Inventory, displaced: readonly Workload[]): Omission[] {
  const services = objectsByKey<Service>(inventory.objects, 'v1', 'Service')
  const labelsOf = ({ pods }: Workload): Labels[] => pods.map(({ metadata }) => metadata.labels)
  const found: Omission[] = []
  for (const { configuration, webhook } of inventory.objects.filter(isWebhookConfiguration).flatMap(webhooksOf)) {
    const coversPods = webhook.rules?.some((rule) => coversPodRequest(rule, ''))
    if (!coversPods || webhook.failurePolicy === 'Ignore' || !hasUnlocatedServer(webhook, services)) continue
    const covered = selectedBy(webhook, displaced, inventory, labelsOf)
    if (covered.length === 0) continue
    const cause = `New pods of ${someOf(covered)} need the webhook ${webhook.name} of ${configuration}.`
    const facts = `${cause} No selector leads to its server, so a copy cannot tell whether that fails too.`
    const remedy = 'Check that it stays available, and then accept the risk in a baseline.'
    found.push({ subject: `${configuration} (availability)`, message: `${facts} ${remedy}` })
  }
  return found
}

function hasUnlocatedServer({ clientConfig }: ValidatingWebhook, services: ReadonlyMap<string, Service>): boolean {
  if (clientConfig?.url) return clientConfig.url !== controlPlaneUrl
  const service = services.get(`${clientConfig?.service?.namespace}/${clientConfig?.service?.name}`)
  // A missing Service fails the call, and an inferred one has its own omission.
  if (!service || service.metadata.annotations?.[inferredAnnotation]) return false
  return service.spec?.type === 'ExternalName' || Object.keys(service.spec?.selector ?? {}).length === 0
}

function webhooksOf({ kind, metadata, webhooks }: UnknownObject): { configuration: string; webhook: ValidatingWebhook }[] {
  return ((webhooks ?? []) as ValidatingWebhook[]).map((webhook) => ({ configuration: `${kind} ${metadata.name}`, webhook }))
}

/** Returns the IDs of the workloads that the webhook's selectors match. `labelsOf` returns the labels of a workload's requests. */
function selectedBy(
  { namespaceSelector = {}, objectSelector = {} }: ValidatingWebhook,
  workloads: readonly Workload[],
  { namespaces }: Inventory,
  labelsOf: (workload: Workload) => Labels[],
): string[] {
  const [ofNamespaces, ofObjects] = [labelSelectorOf(namespaceSelector), labelSelectorOf(objectSelector)]
  return workloads
    .filter(({ namespace }) => ofNamespaces.matches(namespaces.get(namespace)?.metadata.labels))
    .filter((workload) => labelsOf(workload).some((labels) => ofObjects.matches(labels)))
    .map(({ id }) => id)
}
