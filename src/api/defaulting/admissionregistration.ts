/** Sets the defaults of webhook configurations and admission policies in place. */

interface Rule {
  scope?: string
}
interface MatchResources {
  matchPolicy?: string
  namespaceSelector?: object
  objectSelector?: object
  resourceRules?: Rule[]
  excludeResourceRules?: Rule[]
}
interface Webhook {
  failurePolicy?: string
  matchPolicy?: string
  namespaceSelector?: object
  objectSelector?: object
  timeoutSeconds?: number
  reinvocationPolicy?: string
  clientConfig?: { service?: { port?: number } }
  rules?: Rule[]
}

export function defaultValidatingWebhooks({ webhooks }: { webhooks?: Webhook[] }): void {
  for (const webhook of webhooks ?? []) defaultWebhook(webhook)
}

export function defaultMutatingWebhooks({ webhooks }: { webhooks?: Webhook[] }): void {
  for (const webhook of webhooks ?? []) {
    defaultWebhook(webhook)
    webhook.reinvocationPolicy ??= 'Never'
  }
}

function defaultWebhook(webhook: Webhook): void {
  webhook.failurePolicy ??= 'Fail'
  webhook.matchPolicy ??= 'Equivalent'
  webhook.namespaceSelector ??= {}
  webhook.objectSelector ??= {}
  webhook.timeoutSeconds ??= 10
  for (const rule of webhook.rules ?? []) rule.scope ??= '*'
  if (webhook.clientConfig?.service) webhook.clientConfig.service.port ??= 443
}

export function defaultValidatingPolicy({ spec }: { spec?: { failurePolicy?: string; matchConstraints?: MatchResources } }): void {
  if (!spec) return
  spec.failurePolicy ??= 'Fail'
  defaultMatchResources(spec.matchConstraints)
}

/** Applies to the bindings of both validating and mutating policies. */
export function defaultPolicyBinding({ spec }: { spec?: { matchResources?: MatchResources } }): void {
  defaultMatchResources(spec?.matchResources)
}

function defaultMatchResources(constraints: MatchResources | undefined): void {
  if (!constraints) return
  constraints.matchPolicy ??= 'Equivalent'
  constraints.namespaceSelector ??= {}
  constraints.objectSelector ??= {}
  for (const rule of [...(constraints.resourceRules ?? []), ...(constraints.excludeResourceRules ?? [])]) rule.scope ??= '*'
}
