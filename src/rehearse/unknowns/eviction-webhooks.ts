/** Names the webhooks that decide evictions. A copy never calls them, and a real one can delay or deny a drain. */
import type { UnknownObject } from '../../api/object.js'
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { ValidatingWebhook } from '../../api/types/admissionregistration-v1.js'
import type { Omission } from '../../availability/rehearsal.js'
import { coversPodRequest } from '../admission/rules.js'
import { isWebhookConfiguration } from '../explain/shared-services.js'
import type { Inventory, Workload } from '../inventory.js'
import { someOf } from '../phrases.js'

/** Returns an omission for each webhook that covers one of the evicted workloads. */
export function evictionWebhooks(inventory: Inventory, evicted: readonly Workload[]): Omission[] {
  const found: Omission[] = []
  for (const { configuration, webhook } of inventory.objects.filter(isWebhookConfiguration).flatMap(webhooksOf)) {
    const rules = webhook.rules?.filter((rule) => coversPodRequest(rule, 'eviction')) ?? []
    const covered = rules.length > 0 ? selectedBy(webhook, evicted, inventory).map(({ id }) => id) : []
    if (covered.length === 0) continue
    const hedge = webhook.matchConditions?.length ? ', if its matchConditions allow' : ''
    const cause = `The webhook ${webhook.name} of ${configuration} decides the evictions of ${someOf(covered)}${hedge}.`
    const facts = `${cause} A copy cannot call it, and assumes that it admits them.`
    const remedy = 'Check that it lets a drain finish in time, and then accept the risk in a baseline.'
    found.push({ subject: `${configuration} (evictions)`, message: `${facts} ${remedy}` })
  }
  return found
}

function webhooksOf({ kind, metadata, webhooks }: UnknownObject): { configuration: string; webhook: ValidatingWebhook }[] {
  return ((webhooks ?? []) as ValidatingWebhook[]).map((webhook) => ({ configuration: `${kind} ${metadata.name}`, webhook }))
}

function selectedBy(webhook: ValidatingWebhook, workloads: readonly Workload[], { namespaces }: Inventory): Workload[] {
  // An object selector sees the Eviction, which lacks the labels of its pod.
  if (!labelSelectorOf(webhook.objectSelector ?? {}).matches({})) return []
  const selector = labelSelectorOf(webhook.namespaceSelector ?? {})
  return workloads.filter(({ namespace }) => selector.matches(namespaces.get(namespace)?.metadata.labels))
}
