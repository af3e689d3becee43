/** Describes the requests that an admission webhook matches. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { MutatingWebhook, ValidatingWebhook } from '../../../api/types/admissionregistration-v1.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import type { Namespace } from '../../../api/types/core-v1.js'

export type Webhook = MutatingWebhook | ValidatingWebhook

const namesMax = 4

/** Returns a description such as "CREATE, UPDATE requests for pods, deployments". */
export function matchedText(webhooks: readonly Webhook[]): string {
  const rules = webhooks.flatMap(({ rules: each = [] }) => each)
  const list = (names: readonly string[], all: string) => {
    const unique = [...new Set(names)]
    if (unique.includes('*') || unique.includes('*/*')) return all
    return `${unique.slice(0, namesMax).join(', ')}${unique.length > namesMax ? ' ...' : ''}`
  }
  const operations = rules.flatMap((rule) => rule.operations ?? [])
  const resources = rules.flatMap((rule) => rule.resources ?? [])
  const groups = list(
    rules.flatMap(({ apiGroups = [] }) => apiGroups.map((group) => group || '*')),
    '',
  )
  return `${list(operations, 'all')} requests for ${list(resources, groups ? `all resources of ${groups}` : 'all resources')}`
}

/** Returns a description such as "in all namespaces" or "in namespaces with env=prod". */
export function namespacesText({ namespaceSelector }: Webhook): string {
  const selector = labelSelectorOf(namespaceSelector ?? {})
  return selector.empty ? 'in all namespaces' : `in namespaces with ${selector.text}`
}

/** Returns whether the webhook matches new pods in its own namespace, so that its own pods cannot be recreated while it is down. */
export function guardsItself(webhook: Webhook, home: Namespace | undefined): boolean {
  const { rules = [], namespaceSelector, objectSelector, matchConditions = [] } = webhook
  const matchesPods = rules.some(
    ({ operations = [], resources = [], apiGroups = [] }) =>
      operations.some((operation) => operation === '*' || operation === 'CREATE') &&
      resources.some((resource) => ['*', '*/*', 'pods'].includes(resource)) &&
      apiGroups.some((group) => group === '' || group === '*'),
  )
  return matchesPods && home !== undefined && matchConditions.length === 0 && isEmpty(objectSelector) && selects(namespaceSelector, home)
}

/** Returns a strategic merge patch that exempts a namespace from the webhooks. */
export function exemptionPatch(webhooks: readonly Webhook[], namespace: string | undefined): string {
  const exemption = { key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: [namespace] }
  return JSON.stringify({
    webhooks: webhooks.map(({ name, namespaceSelector }) => ({
      name,
      namespaceSelector: { matchExpressions: [...(namespaceSelector?.matchExpressions ?? []), exemption] },
    })),
  })
}

/** Returns the rule entries that match every subresource, which is easily written by mistake for "every resource". */
export const subresourceWildcards = (webhooks: readonly Webhook[]): readonly string[] => [
  ...new Set(webhooks.flatMap(({ rules = [] }) => rules.flatMap(({ resources = [] }) => resources.filter((each) => each.endsWith('/*'))))),
]

export const matchesCoreGroup = ({ rules = [] }: Webhook): boolean =>
  rules.some(({ apiGroups = [] }) => apiGroups.some((group) => group === '' || group === '*'))

const isEmpty = (selector: LabelSelector | undefined) => labelSelectorOf(selector ?? {}).empty
const selects = (selector: LabelSelector | undefined, { metadata }: Namespace) =>
  labelSelectorOf(selector ?? {}).matches(metadata.labels ?? {})
