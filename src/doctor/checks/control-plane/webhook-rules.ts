/** Lists admission webhooks, and describes the requests that they match. */
import type { KubeObject } from '../../../api/object.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { MutatingWebhook, ValidatingWebhook } from '../../../api/types/admissionregistration-v1.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { firstFew } from '../../objects/text.js'
import { entriesIn, type Entry } from '../../objects/lookups.js'

export type Webhook = MutatingWebhook | ValidatingWebhook

export type Configuration = KubeObject & { readonly webhooks?: readonly Webhook[] }

/** Returns the webhook configurations of both kinds. */
export const configurationsIn = (lists: Snapshot['known']): readonly Entry<Configuration>[] =>
  entriesIn<Configuration>({
    ValidatingWebhookConfiguration: lists.validatingWebhookConfigurations,
    MutatingWebhookConfiguration: lists.mutatingWebhookConfigurations,
  })

const namesMax = 4

/** Returns a description such as "CREATE, UPDATE requests for pods, deployments". */
export function matchedText(webhooks: readonly Webhook[]): string {
  const rules = webhooks.flatMap(({ rules: each = [] }) => each)
  const list = (names: readonly string[], all: string): string =>
    names.includes('*') || names.includes('*/*') ? all : firstFew([...new Set(names)], namesMax)
  const operations = rules.flatMap((rule) => rule.operations ?? [])
  const resources = rules.flatMap((rule) => rule.resources ?? [])
  const apiGroups = rules.flatMap((rule) => rule.apiGroups ?? []).map((group) => group || '*')
  const groups = list(apiGroups, '')
  return `${list(operations, 'all')} requests for ${list(resources, groups ? `all resources of ${groups}` : 'all resources')}`
}

/** Returns a line of evidence with the webhook's failure policy, requests and namespaces. */
export function webhookText(webhook: Webhook): string {
  const { empty, text } = labelSelectorOf(webhook.namespaceSelector ?? {})
  const namespaces = empty ? 'all namespaces' : `namespaces with ${text}`
  return `webhook ${webhook.name} (failurePolicy ${webhook.failurePolicy ?? 'Fail'}): ${matchedText([webhook])} in ${namespaces}`
}

/** Points out the rule entries that match every subresource, which are easily written by mistake for "every resource". */
export function wildcardNote(webhooks: readonly Webhook[]): string | undefined {
  const names = new Set(webhooks.flatMap(({ rules = [] }) => rules.flatMap(({ resources = [] }) => resources)))
  const wildcards = [...names].filter((each) => each.endsWith('/*')).join(', ')
  return wildcards ? `${wildcards} also matches subresources, such as status, binding, eviction and exec` : undefined
}

/** Returns whether the webhook matches new pods in its own namespace, so that its own pods cannot be recreated while it is down. */
export function guardsItself(webhook: Webhook, home: Namespace): boolean {
  const { rules = [], namespaceSelector = {}, objectSelector = {}, matchConditions = [] } = webhook
  const matchesPods = rules.some(
    ({ operations = [], resources = [], apiGroups = [] }) =>
      operations.some((operation) => operation === '*' || operation === 'CREATE') &&
      resources.some((resource) => ['*', '*/*', 'pods'].includes(resource)) &&
      apiGroups.some((group) => group === '' || group === '*'),
  )
  const matchesHome = labelSelectorOf(namespaceSelector).matches(home.metadata.labels ?? {})
  return matchesPods && matchesHome && matchConditions.length === 0 && labelSelectorOf(objectSelector).empty
}
