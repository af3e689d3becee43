import { type Clock, timestamp } from '../../../../base/clock.js'
import { messageOf } from '../../../../base/errors.js'
import type { Logger } from '../../../../base/logger.js'
import { mustVerify, type VerificationPolicy, withoutTag } from './verification.js'

/**
 * Records the credentials that pulled each image (KEP-2535). A pod without those credentials must pull the image again. Unknown cases, such
 * as a crash during a pull, also require a pull.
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
  /** The access rules by image name, without the tag. */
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
  /** Returns the images with an unfinished pull, including pulls from before a restart. */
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

/** Limits how many Secrets are recorded through a match without a pull. */
const secretsMax = 100

export class PullRecords {
  readonly #options: PullRecordsOptions
  /** The number of pulls in progress, by image. */
  readonly #pulling = new Map<string, number>()
  /** The images whose pull was interrupted by a kubelet restart. */
  readonly #interrupted: Set<string>

  constructor(options: PullRecordsOptions) {
    this.#options = options
    this.#interrupted = new Set(options.store.intents())
  }

  /** Returns whether a pod must pull an image that is already present. `secrets` returns the pod's Secrets that match the image. */
  async mustPull(image: string, ref: string, secrets: () => Promise<readonly PullSecret[]>): Promise<boolean> {
    const { store, verification } = this.#options
    const record = store.pulled(ref)
    const isPulled = record !== undefined || this.#pulling.has(image) || this.#interrupted.has(image)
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

  /** Records the intent to pull. Throws if it cannot be written. */
  begin(image: string): void {
    this.#options.store.writeIntent(image)
    this.#pulling.set(image, (this.#pulling.get(image) ?? 0) + 1)
  }

  /** Records a successful pull. If `secret` is undefined, every pod may use the image. */
  pulled(image: string, ref: string, secret: PullSecret | undefined): void {
    try {
      this.#write(image, ref, secret ?? 'anybody')
      this.#interrupted.delete(image)
      this.ended(image)
    } catch (error) {
      // The intent remains, so no pod can use the image without verification.
      this.#options.logger.error('Failed to record the credentials that pulled an image', { image, error: messageOf(error) })
    }
  }

  /** Ends a pull. After a success, call `pulled` instead. */
  ended(image: string): void {
    const left = (this.#pulling.get(image) ?? 1) - 1
    if (left > 0) return void this.#pulling.set(image, left)
    this.#pulling.delete(image)
    if (!this.#interrupted.has(image)) this.#options.store.removeIntent(image)
  }

  /** Removes the records of images that no longer existed at `listedMs`. */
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

/** Checks own properties only, because an image may be named "constructor". */
function accessOf(record: PulledRecord | undefined, image: string): Access | undefined {
  const mapping = record?.credentialMapping ?? {}
  const name = withoutTag(image)
  return Object.hasOwn(mapping, name) ? mapping[name] : undefined
}

function isSame(one: PullSecret, other: PullSecret): boolean {
  return one.uid === other.uid && one.namespace === other.namespace && one.name === other.name
}
