/**
 * The KMS v2 provider (KEP-3299). A plugin on a Unix socket holds the key encryption key. The provider polls the plugin's status, and has
 * it encrypt one seed per key ID. Values are encrypted locally with keys derived from that seed.
 */
import { randomBytes, randomUUID } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { GrpcClient } from '../../base/node/grpc/client.js'
import { aesGcm, aesGcmOfSeed } from './ciphers.js'
import { readEncryptedObject, readFields, type EncryptedSeed, writeEncryptedObject, writeFields } from './kms-messages.js'
import type { Decrypted, Transformer } from './transformer.js'

export interface KmsOptions {
  readonly name: string
  readonly client: GrpcClient
  readonly timeoutMs: number
  readonly clock: Clock
  /** Called when a seed is not cached and the plugin must decrypt it. */
  onCacheMiss(): void
}

const pollMs = 60_000
const retryMs = 3_000
/** Writes fail after the plugin has been unavailable for this long, because its key may have been revoked. */
const validMs = 3 * 60_000
const seedBytes = 32
/** Each key rotation and each API server start adds one small seed. */
const knownSeedsMax = 1_000
const keyIdBytesMax = 1024

interface WriteKey extends EncryptedSeed {
  readonly cipher: Pick<Transformer, 'encrypt'>
}

export class KmsProvider implements Transformer {
  readonly prefix: string
  readonly #options: KmsOptions
  readonly #seeds = new LRUCache<string, Pick<Transformer, 'decrypt'>>({ max: knownSeedsMax })
  /** The Decrypt calls in flight. They are shared, because a list can have thousands of values with the same seed. */
  readonly #decrypting = new Map<string, Promise<Pick<Transformer, 'decrypt'>>>()
  #writeKey: WriteKey | undefined
  #answeredMs = 0
  #failure: string | undefined = 'the plugin has not responded yet'
  #cancelPoll: Cancel | undefined
  #isClosed = false

  constructor(options: KmsOptions) {
    this.#options = options
    this.prefix = `k8s:enc:kms:v2:${options.name}:`
  }

  /** Starts polling the plugin's status. Rejects if the first poll fails. */
  async start(): Promise<void> {
    await this.#refresh()
    if (this.#failure !== undefined) {
      this.close()
      throw new Error(`KMS provider ${JSON.stringify(this.#options.name)}: ${this.#failure}`)
    }
  }

  /** Throws if the plugin is unhealthy. */
  check(): void {
    if (this.#failure !== undefined) throw new Error(`kmsv2 provider ${this.#options.name} is not healthy: ${this.#failure}`)
  }

  close(): void {
    this.#isClosed = true
    this.#cancelPoll?.()
    this.#options.client.close()
  }

  encrypt(plain: Uint8Array, path: string): Uint8Array {
    const key = this.#writeKey
    if (!key || this.#options.clock.monotonic() - this.#answeredMs > validMs)
      throw new Error(`KMS provider ${JSON.stringify(this.#options.name)} cannot encrypt: ${this.#failure ?? 'its key has expired'}`)
    return writeEncryptedObject(key, key.cipher.encrypt(plain, path))
  }

  decrypt(ciphertext: Uint8Array, path: string): Decrypted | Promise<Decrypted> {
    const { seed, data } = readEncryptedObject(ciphertext)
    const isStale = seed.keyId !== this.#writeKey?.keyId || !seed.isSeed
    const open = (cipher: Pick<Transformer, 'decrypt'>): Decrypted => ({ value: (cipher.decrypt(data, path) as Decrypted).value, isStale })
    const key = cacheKey(seed)
    const known = this.#seeds.get(key)
    if (known) return open(known)
    let opening = this.#decrypting.get(key)
    if (!opening) this.#decrypting.set(key, (opening = this.#decryptSeed(seed).finally(() => this.#decrypting.delete(key))))
    return opening.then(open)
  }

  async #decryptSeed(seed: EncryptedSeed): Promise<Pick<Transformer, 'decrypt'>> {
    this.#options.onCacheMiss()
    const request = writeFields({ 1: seed.ciphertext, 2: randomUUID(), 3: seed.keyId }, { field: 4, entries: seed.annotations })
    const { values } = readFields(await this.#call('Decrypt', request))
    const secret = values.get(1)
    if (!secret) throw new Error("the KMS plugin's Decrypt response contains no key")
    return this.#remember(seed, secret)
  }

  #remember(seed: EncryptedSeed, secret: Uint8Array): Pick<Transformer, 'decrypt' | 'encrypt'> {
    const cipher = seed.isSeed ? aesGcmOfSeed(secret) : aesGcm(secret)
    this.#seeds.set(cacheKey(seed), cipher)
    return cipher
  }

  async #refresh(): Promise<void> {
    try {
      const { values } = readFields(await this.#call('Status', new Uint8Array()))
      const text = (field: number) => new TextDecoder().decode(values.get(field))
      const [version, health, keyId] = [text(1), text(2), text(3)]
      if (health !== 'ok') throw new Error(`got unexpected healthz status: ${health}`)
      if (version !== 'v2' && version !== 'v2beta1') throw new Error(`expected KMS API version v2, got ${JSON.stringify(version)}`)
      if (keyId === '' || keyId.length > keyIdBytesMax)
        throw new Error(`the KMS plugin's key ID is empty or longer than ${keyIdBytesMax} characters`)
      if (keyId !== this.#writeKey?.keyId) this.#writeKey = await this.#newWriteKey()
      this.#answeredMs = this.#options.clock.monotonic()
      this.#failure = undefined
    } catch (error) {
      this.#failure = messageOf(error)
    }
    if (!this.#isClosed)
      this.#cancelPoll = this.#options.clock.timer(this.#failure === undefined ? pollMs : retryMs, () => void this.#refresh())
  }

  async #newWriteKey(): Promise<WriteKey> {
    const secret = randomBytes(seedBytes)
    const { values, annotations } = readFields(await this.#call('Encrypt', writeFields({ 1: secret, 2: randomUUID() })), 3)
    const ciphertext = values.get(1)
    const keyId = new TextDecoder().decode(values.get(2))
    if (!ciphertext || keyId === '') throw new Error("the KMS plugin's Encrypt response is missing the ciphertext or the key ID")
    const seed = { keyId, ciphertext, annotations, isSeed: true }
    return { ...seed, cipher: this.#remember(seed, secret) }
  }

  #call(method: 'Status' | 'Encrypt' | 'Decrypt', request: Uint8Array): Promise<Uint8Array> {
    return this.#options.client.call(`/v2.KeyManagementService/${method}`, request, this.#options.timeoutMs)
  }
}

function cacheKey({ keyId, ciphertext, isSeed }: EncryptedSeed): string {
  return `${isSeed ? 's' : 'k'}${keyId}\0${Buffer.from(ciphertext).toString('base64')}`
}
