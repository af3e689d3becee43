/** Chooses the etcd member to use after a failure: the next one in the list, but a slow one only if all the others have failed too. */
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'

/** How long a failure counts. It is long enough to try the other members of a large cluster, even if each of them hangs. */
const failureMs = 30_000

export class MemberOrder<Member> {
  readonly #members: readonly Member[]
  readonly #clock: Clock
  readonly #slow = new Set<Member>()
  readonly #failedAtMs = new Map<Member, number>()
  #current: Member

  constructor(members: readonly Member[], clock: Clock) {
    this.#members = members
    this.#clock = clock
    this.#current = members[0] as Member
  }

  get current(): Member {
    return this.#current
  }

  failOver(): void {
    this.#failedAtMs.set(this.#current, this.#clock.monotonic())
    const after = this.#members.indexOf(this.#current) + 1
    const order = [...this.#members.slice(after), ...this.#members.slice(0, after)]
    const fast = order.filter((member) => !this.#slow.has(member))
    const [next] = fast.every((member) => this.#hasFailed(member)) ? order : fast
    this.#current = next as Member
  }

  /** The current member counts as slow until it is the faster one in a later call. */
  leaveSlowFor(faster: Member): void {
    this.#slow.add(this.#current)
    this.#slow.delete(faster)
    this.#current = faster
  }

  #hasFailed(member: Member): boolean {
    return this.#clock.monotonic() - (this.#failedAtMs.get(member) ?? Number.NEGATIVE_INFINITY) < scaled(failureMs)
  }
}
