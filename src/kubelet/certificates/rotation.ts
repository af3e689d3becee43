/**
 * Rotates a kubelet certificate at 70% to 90% of its lifetime (rotateCertificates, serverTLSBootstrap), and retries until it succeeds. No
 * restart is needed: consumers get a callback or reload the file.
 */
import { type Cancel, type Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import type { Client } from '../../client/client.js'
import type { KeyPair } from '../../pki/certificates.js'
import { type CertificateTemplate, requestCertificate } from './request.js'
import { isValidAt, type Lifetime, lifetimeOf, type StoreName, storePair } from '../../pki/key-pair-store.js'

export interface RotationOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly client: Client
  readonly certDir: string
  readonly name: StoreName
  /** The current pair. If it is undefined, a certificate is requested immediately. */
  readonly pair: KeyPair | undefined
  /** Called for each CSR, because the node's addresses can change. */
  template(): CertificateTemplate
  renewed?(pair: KeyPair): void
}

const retryMs = { first: 2_000, last: 128_000 }
/** Caps the timer, because the host can be suspended and its clock can be changed. */
const timerMsMax = 3_600_000

/** Returns the rotation deadline. `share` is jitter from 0 to 1. */
export function renewalMs({ fromMs, toMs }: Lifetime, share: number): number {
  return Math.round(fromMs + (toMs - fromMs) * (0.7 + 0.2 * share))
}

export class CertificateRotation {
  readonly #options: RotationOptions
  readonly #ending = new AbortController()
  #cert: string | undefined
  #dueMs: number
  #cancel: Cancel = () => undefined
  /** The number of failed renewals. */
  failures = 0

  constructor(options: RotationOptions) {
    this.#options = options
    this.#cert = options.pair?.cert
    this.#dueMs = this.#dueOf(this.#cert)
  }

  /** The seconds until the certificate expires, for the kubelet_certificate_manager_*_ttl_seconds metrics. */
  get ttlSeconds(): number {
    return this.#cert === undefined ? Number.POSITIVE_INFINITY : (lifetimeOf(this.#cert).toMs - this.#options.clock.now()) / 1_000
  }

  start(): void {
    const { clock } = this.#options
    this.#cancel = clock.timer(Math.min(Math.max(0, this.#dueMs - clock.now()), timerMsMax), () => {
      if (clock.now() < this.#dueMs) this.start()
      else void this.#renew()
    })
  }

  stop(): void {
    this.#ending.abort(new Error('the kubelet has been stopped'))
    this.#cancel()
  }

  #dueOf(cert: string | undefined): number {
    const { clock, random } = this.#options
    if (cert === undefined || !isValidAt(cert, clock.now())) return clock.now()
    return renewalMs(lifetimeOf(cert), random.next())
  }

  async #renew(): Promise<void> {
    const { client, clock, logger, certDir, name, template, renewed } = this.#options
    const { signal } = this.#ending
    for (let failures = 0; !signal.aborted; failures++) {
      try {
        const pair = await requestCertificate(client, template(), clock, signal)
        storePair(certDir, name, pair, clock.now())
        this.#cert = pair.cert
        this.#dueMs = this.#dueOf(pair.cert)
        logger.info('Certificate rotated', { certificate: name, until: new Date(lifetimeOf(pair.cert).toMs).toISOString() })
        renewed?.(pair)
        return this.start()
      } catch (error) {
        if (signal.aborted) return
        this.failures++
        logger.error('Failed to renew the certificate', { certificate: name, error: messageOf(error) })
        await clock.sleep(Math.min(retryMs.first * 2 ** failures, retryMs.last), signal).catch(() => undefined)
      }
    }
  }
}
