import { type Clock, timestamp } from '../../../../base/clock.js'
import { messageOf } from '../../../../base/errors.js'
import type { Logger } from '../../../../base/logger.js'
import { mustVerify, type VerificationPolicy, withoutTag } from './verification.js'

/**
 * Who may use the images that this kubelet has pulled (KEP-2535): one that took a Secret to pull is for pods that have that Secret, or
 * for whom the registry gives it out again. What is not known is taken for not allowed, also after a crash in the middle of a pull.
 */
export interface PullSecret {
  readonly uid: string
  readonly namespace: string
  readonly name: string
  readonly credentialHash: string
}

/** Upstream's ImagePulledRecord. */
export interface PulledRecord {
  readonly lastUpdatedTime: string
  /** The runtime's id of the image. */
  readonly imageRef: string
  /** By the image's name without its tag. */
  readonly credentialMapping?: Readonly<Record<string, Access>>
}

interface Access {
  readonly nodePodsAccessible?: boolean
  readonly kubernetesSecrets?: readonly PullSecret[]
}

export interface RecordStore {
  pulled(ref: string): PulledRecord | undefined
  allPulled(): readonly PulledRecord[]
  writePulled(record: PulledRecord): void
  removePulled(ref: string): void
  /** Images whose pull has begun, also before this process. */
  intents(): readonly string[]
  writeIntent(image: string): void
  removeIntent(image: string): void
}

export interface PullRecordsOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly store: RecordStore
  readonly verification: VerificationPolicy
}

/** Of Secrets that are only found to fit, no more are written down than this. */
const secretsMax = 100

export class PullRecords {
  readonly #options: PullRecordsOptions
  /** Image → how many pulls of it are under way. */
  readonly #pulling = new Map<string, number>()
  /** Images that an earlier process was about to pull: nobody knows how far it came. */
  readonly #cutShort: Set<string>

  constructor(options: PullRecordsOptions) {
    this.#options = options
    this.#cutShort = new Set(options.store.intents())
  }

  /** Whether a pod must have the registry asked for an image that is on the node. `secrets`: those of the pod that fit the image. */
  async mustPull(image: string, ref: string, secrets: () => Promise<readonly PullSecret[]>): Promise<boolean> {
    const { store, verification } = this.#options
    const record = store.pulled(ref)
    const isPulled = record !== undefined || this.#pulling.has(image) || this.#cutShort.has(image)
    if (!mustVerify(verification, image, isPulled)) return false
    const { nodePodsAccessible, kubernetesSecrets: known = [] } = accessOf(record, image) ?? {}
    if (nodePodsAccessible) return false
    if (known.length === 0) return true
    const fits = (await secrets()).find((secret) =>
      known.some((other) => other.credentialHash === secret.credentialHash || isSame(other, secret)),
    )
    if (fits && known.length < secretsMax) this.#write(image, ref, fits)
    return fits === undefined
  }

  /** Before a pull: throws when it cannot be written down. */
  begin(image: string): void {
    this.#options.store.writeIntent(image)
    this.#pulling.set(image, (this.#pulling.get(image) ?? 0) + 1)
  }

  /** `secret`: what it took; undefined: nothing, so that every pod may use it. */
  pulled(image: string, ref: string, secret: PullSecret | undefined): void {
    try {
      this.#write(image, ref, secret ?? 'anybody')
      this.#cutShort.delete(image)
      this.ended(image)
    } catch (error) {
      // The pull goes on being under way, so that nobody has the image unasked.
      this.#options.logger.error('Failed to record the credentials that pulled an image', { image, error: messageOf(error) })
    }
  }

  /** A pull is over; one that succeeded is `pulled`. */
  ended(image: string): void {
    const left = (this.#pulling.get(image) ?? 1) - 1
    if (left > 0) return void this.#pulling.set(image, left)
    this.#pulling.delete(image)
    if (!this.#cutShort.has(image)) this.#options.store.removeIntent(image)
  }

  /** Forgets images that the node had no more at `listedMs`. */
  prune(refs: ReadonlySet<string>, listedMs: number): void {
    const { store } = this.#options
    for (const { imageRef, lastUpdatedTime } of store.allPulled())
      if (!refs.has(imageRef) && Date.parse(lastUpdatedTime) < listedMs - 1_000) store.removePulled(imageRef)
  }

  #write(image: string, ref: string, who: PullSecret | 'anybody'): void {
    const { clock, store } = this.#options
    const record = store.pulled(ref)
    const known = accessOf(record, image)
    if (known?.nodePodsAccessible) return
    const secrets = known?.kubernetesSecrets ?? []
    if (who !== 'anybody' && secrets.some((secret) => isSame(secret, who) && secret.credentialHash === who.credentialHash)) return
    const access: Access =
      who === 'anybody' ? { nodePodsAccessible: true } : { kubernetesSecrets: [...secrets.filter((secret) => !isSame(secret, who)), who] }
    const credentialMapping = { ...record?.credentialMapping, [withoutTag(image)]: access }
    store.writePulled({ lastUpdatedTime: timestamp(clock.now()), imageRef: ref, credentialMapping })
  }
}

/** An image may be called "constructor". */
function accessOf(record: PulledRecord | undefined, image: string): Access | undefined {
  const mapping = record?.credentialMapping ?? {}
  const name = withoutTag(image)
  return Object.hasOwn(mapping, name) ? mapping[name] : undefined
}

function isSame(one: PullSecret, other: PullSecret): boolean {
  return one.uid === other.uid && one.namespace === other.namespace && one.name === other.name
}
