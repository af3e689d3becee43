/** Caches the compiled webhooks until a configuration changes. Static manifests come first, and each set is sorted by name. */
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { admissionEnvironment } from '../../../api/cel/kubernetes/admission.js'
import { hasStandIn } from '../../../api/stand-ins.js'
import type { MutatingWebhook, ValidatingWebhook } from '../../../api/types/admissionregistration-v1.js'
import type { AdmissionRequest } from '../admission.js'
import type { AdmissionDeps } from '../plugin.js'
import { compileMatch, isAdmissionConfiguration, type Matcher } from '../policies/matching.js'
import { type CompiledCondition, compileConditions } from '../policies/match-conditions.js'
import type { RequestView } from '../policies/request-views.js'

export type Webhook = ValidatingWebhook & Pick<MutatingWebhook, 'reinvocationPolicy'>

export interface Hook {
  readonly webhook: Webhook
  readonly configuration: string
  readonly isStatic: boolean
  readonly mutates: boolean
  /** True for a copied webhook, whose server must never be called. */
  readonly hasStandIn: boolean
  readonly matcher: Matcher
  readonly conditions: () => readonly CompiledCondition[]
}

export interface MatchedHook {
  readonly hook: Hook
  readonly view: RequestView
}

interface Configuration extends KubeObject {
  readonly webhooks?: readonly Webhook[]
}

export class WebhookSource {
  readonly #list: () => readonly Configuration[]
  readonly #resource: string
  readonly #deps: AdmissionDeps
  #watch: (() => void) | undefined
  #hooks: readonly Hook[] | undefined
  readonly #matched = new Map<string, readonly MatchedHook[]>()

  constructor(deps: AdmissionDeps, configurations: GroupVersionResource) {
    this.#deps = deps
    this.#resource = configurations.resource
    const lister = deps.access.lister<Configuration>(configurations)
    this.#list = () => lister.list()
    this.#watch = () => {
      const forget = () => {
        this.#hooks = undefined
        this.#matched.clear()
      }
      lister.onChange(forget)
      deps.staticManifests?.onChange(forget)
      deps.resources.onChange(() => this.#matched.clear())
      this.#watch = undefined
    }
  }

  /** Returns the webhooks whose rules match the request. The result is cached by operation and resource. */
  matching(request: AdmissionRequest): readonly MatchedHook[] {
    const hooks = this.#all()
    if (hooks.length === 0) return []
    const { operation, resource, subresource, namespace } = request
    const key = `${operation} ${resource.group}/${resource.version}/${resource.resource}/${subresource} ${namespace !== ''}`
    let found = this.#matched.get(key)
    if (!found) {
      found = hooks.flatMap((hook) => {
        if (!hook.isStatic && isAdmissionConfiguration(resource)) return []
        const view = hook.webhook.rules?.length ? hook.matcher.view(request) : undefined
        return view ? [{ hook, view }] : []
      })
      this.#matched.set(key, found)
    }
    return found
  }

  hasStandIns(): boolean {
    return this.#all().some((hook) => hook.hasStandIn)
  }

  #all(): readonly Hook[] {
    this.#watch?.()
    return (this.#hooks ??= [
      ...this.#build(this.#deps.staticManifests?.list(this.#resource) ?? [], true),
      ...this.#build(this.#list(), false),
    ])
  }

  #build(configurations: readonly Configuration[], isStatic: boolean): Hook[] {
    const sorted = [...configurations].sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1))
    return sorted.flatMap(({ metadata, webhooks = [] }) =>
      webhooks.map((webhook): Hook => {
        const { rules, matchPolicy, namespaceSelector, objectSelector } = webhook
        let conditions: readonly CompiledCondition[] | undefined
        return {
          webhook,
          isStatic,
          mutates: this.#resource === 'mutatingwebhookconfigurations',
          hasStandIn: hasStandIn({ metadata }),
          configuration: metadata.name ?? '',
          matcher: compileMatch({ resourceRules: rules, matchPolicy, namespaceSelector, objectSelector }, this.#deps.resources),
          conditions: () =>
            (conditions ??= compileConditions(webhook.matchConditions, admissionEnvironment({ params: false, authorizer: true }))),
        }
      }),
    )
  }
}
