import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { ResourceClient } from '../../client/client.js'
import type { UserInfo } from '../authn/authenticator.js'
import { authorOf } from './author.js'
import type { FaultRule, FaultRuleSpec } from './fault-rule.js'
import { firesOn, firingsMax, writesAsAuthor } from './selection.js'

const writeErrorLengthMax = 1024

/** A FaultRule in effect. Its counts are stored in its status, so that all API servers number requests in the same way. */
export class ActiveRule {
  readonly name: string
  readonly spec: FaultRuleSpec
  readonly author: UserInfo | undefined
  /** Is true if the rule never fires, because there is no user as whom it could write. */
  readonly lacksAuthor: boolean
  /** Resolves when the rule has been deleted. */
  readonly removed: Promise<void>
  readonly remove: () => void
  readonly #uid: string | undefined
  readonly #rules: ResourceClient<FaultRule>
  #counting: Promise<unknown> = Promise.resolve()
  #isSpent = false

  constructor(rule: FaultRule, rules: ResourceClient<FaultRule>) {
    const { metadata, spec } = rule
    this.name = metadata.name ?? ''
    this.spec = spec
    this.author = authorOf(rule)
    this.lacksAuthor = writesAsAuthor(spec) && !this.author
    this.#uid = metadata.uid
    this.#rules = rules
    let remove = (): void => undefined
    this.removed = new Promise((resolve) => (remove = resolve))
    this.remove = remove
  }

  /** Counts one matching request, and returns whether the rule fires on it. */
  take(): Promise<boolean> {
    if (this.lacksAuthor) return Promise.resolve(false)
    const result = this.#counting.then(() => this.#count())
    this.#counting = result.catch(() => undefined)
    return result
  }

  async recordWriteError(message: string): Promise<void> {
    const body = { status: { writeError: message.slice(0, writeErrorLengthMax) } }
    await ignoreNotFound(this.#rules.patch('', this.name, { type: 'merge', body }, { subresource: 'status' }))
  }

  async #count(): Promise<boolean> {
    while (!this.#isSpent)
      try {
        const rule = await this.#rules.get('', this.name)
        const { matched = 0, fired = 0 } = rule.status ?? {}
        this.#isSpent = rule.metadata.uid !== this.#uid || fired >= firingsMax(this.spec)
        if (this.#isSpent) return false
        const fires = firesOn(this.spec, matched + 1)
        await this.#rules.updateStatus({ ...rule, status: { ...rule.status, matched: matched + 1, fired: fired + Number(fires) } })
        return fires
      } catch (error) {
        // After a conflict, another API server has counted a request.
        if (hasReason(error, 'NotFound')) this.#isSpent = true
        else if (!hasReason(error, 'Conflict')) throw error
      }
    return false
  }
}
