/** Counts the requests of a run, to show that it used every served verb and that its writes were not all rejected. */
import type { Resource } from './resources.js'
import type { Step } from './step.js'

interface Count {
  sent: number
  accepted: number
}

export class Coverage {
  readonly #counts = new Map<string, Count>()
  requests = 0

  add({ resource, verb }: Step, isAccepted: boolean): void {
    const { sent, accepted } = this.#countOf(resource, verb)
    this.#counts.set(`${verb} ${resource}`, { sent: sent + 1, accepted: accepted + Number(isAccepted) })
    this.requests++
  }

  has(endpoint: string, verb: string): boolean {
    return this.#countOf(endpoint, verb).sent > 0
  }

  /** Returns the verbs of the resource that no request has used. */
  unused({ endpoints }: Resource): string[] {
    return endpoints.flatMap(({ id, verbs }) => verbs.filter((verb) => !this.has(id, verb)).map((verb) => `${verb} ${id}`))
  }

  isComplete(resource: Resource): boolean {
    const { sent, accepted } = this.writes(resource)
    return this.unused(resource).length === 0 && (sent === 0 || accepted > 0)
  }

  /** Returns the number of creates, updates and patches, and how many of them kube-apiserver accepted. */
  writes({ endpoints }: Resource): Count {
    const counts = endpoints.flatMap(({ id }) => ['create', 'update', 'patch'].map((verb) => this.#countOf(id, verb)))
    return counts.reduce((sum, { sent, accepted }) => ({ sent: sum.sent + sent, accepted: sum.accepted + accepted }))
  }

  #countOf(endpoint: string, verb: string): Count {
    return this.#counts.get(`${verb} ${endpoint}`) ?? { sent: 0, accepted: 0 }
  }
}
