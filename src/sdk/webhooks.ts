/** Admission webhooks that are functions of the test. The API server calls them directly, so they need no port and no certificate. */
import { isDeepStrictEqual } from 'node:util'
import type { GroupVersionResource, KubeObject, TypedResource } from '../api/object.js'
import type { WebhookCaller } from '../apiserver/admission/webhooks/caller.js'
import type { UserInfo } from '../apiserver/authn/authenticator.js'
import { messageOf } from '../base/errors.js'
import { resources } from '../client/resources.js'

/** A Webhook admits the objects of one resource. To reject a request, throw an error, whose message the client then gets. */
export interface Webhook<T> {
  /** Identifies the resource: an entry of `resources`, or a group, version and plural name. */
  readonly resource: TypedResource<T & KubeObject>
  /** Selects the operations. Defaults to CREATE and UPDATE. */
  readonly operations?: readonly WebhookRequest<T>['operation'][]
  /** Changes the object in place before it is validated. */
  mutate?(object: T, request: WebhookRequest<T>): unknown
  /** Checks the object after all changes. For a DELETE, it gets the object that is being deleted. */
  validate?(object: T, request: WebhookRequest<T>): unknown
}

/** A WebhookRequest describes the request that a webhook admits. */
export interface WebhookRequest<T> {
  /** Names the operation. */
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE'
  /** Holds the stored object of an UPDATE or DELETE. */
  readonly oldObject: T | undefined
  /** Identifies the client. */
  readonly user: UserInfo
  /** Is true if the request will store nothing. */
  readonly dryRun: boolean
}

interface Review {
  readonly request: {
    readonly uid: string
    readonly operation: WebhookRequest<unknown>['operation']
    readonly object: Record<string, unknown> | null
    readonly oldObject: Record<string, unknown> | null
    readonly userInfo: Omit<UserInfo, 'name'> & { readonly username: string }
    readonly dryRun?: boolean
  }
}

type Admit = (object: unknown, request: WebhookRequest<unknown>) => unknown

/** The top-level domain .invalid never resolves. */
const host = 'function.webhook.invalid'

export interface WebhookConfiguration {
  readonly resource: GroupVersionResource
  readonly object: KubeObject
}

export class FunctionWebhooks {
  readonly #functions = new Map<string, { readonly admit: Admit; readonly isMutating: boolean }>()

  caller(overNetwork: WebhookCaller): WebhookCaller {
    return (call, signal) => (call.host === host ? this.#review(call.path, call.body) : overNetwork(call, signal))
  }

  /** Registers the functions, and returns the objects that make the API servers call them. */
  register<T>({ resource, operations = ['CREATE', 'UPDATE'], mutate, validate }: Webhook<T>): WebhookConfiguration[] {
    const rules = [{ apiGroups: [resource.group], apiVersions: [resource.version], resources: [resource.resource], operations }]
    const kinds = [
      { admit: mutate, isMutating: true, resource: resources.mutatingWebhookConfigurations },
      { admit: validate, isMutating: false, resource: resources.validatingWebhookConfigurations },
    ]
    return kinds.flatMap(({ admit, isMutating, resource: configurations }) => {
      if (!admit) return []
      const name = `function-${this.#functions.size + 1}.test.quorate.dev`
      this.#functions.set(`/${name}`, { admit: admit as Admit, isMutating })
      const webhooks = [
        { name, rules, clientConfig: { url: `https://${host}/${name}` }, sideEffects: 'None', admissionReviewVersions: ['v1'] },
      ]
      const object = { metadata: { name }, webhooks }
      return [{ resource: configurations, object }]
    })
  }

  async #review(path: string, body: string): Promise<string> {
    const { uid, operation, object, oldObject, userInfo, dryRun = false } = (JSON.parse(body) as Review).request
    const { admit, isMutating } = this.#functions.get(path.split('?')[0] ?? '') ?? {}
    const { username: name, ...user } = userInfo
    const respond = (response: object): string =>
      JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, ...response } })
    const changed = JSON.parse(JSON.stringify(object ?? oldObject)) as Record<string, unknown>
    try {
      await admit?.(changed, { operation, oldObject: oldObject ?? undefined, user: { name, ...user }, dryRun })
    } catch (error) {
      return respond({ allowed: false, status: { code: 403, message: messageOf(error) } })
    }
    if (!isMutating || !object) return respond({ allowed: true })
    const patch = Object.keys({ ...object, ...changed })
      .filter((key) => !isDeepStrictEqual(object[key], changed[key]))
      .map((key) => ({ op: changed[key] === undefined ? 'remove' : 'add', path: `/${key}`, value: changed[key] }))
    return respond({ allowed: true, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') })
  }
}
