/**
 * Renews a kubelet's certificate in good time (rotateCertificates, serverTLSBootstrap): at 70 to 90 per cent of its life, by a request in
 * the name of its node, as often as it takes. Nothing is restarted: who uses the pair is told, or reads its file again.
 */
import { type Cancel, type Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import type { Client } from '../../client/client.js'
import type { KeyPair } from '../../pki/certificates.js'
import { type CertificateWish, requestCertificate } from './request.js'
import { isInForce, type Lifetime, lifetimeOf, type StoreName, storePair } from '../../pki/key-pair-store.js'

export interface RotationOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly client: Client
  readonly certDir: string
  readonly name: StoreName
  /** What is in force now; undefined: one is asked for at once. */
  readonly pair: KeyPair | undefined
  /** Asked each time: addresses of a node may have changed. */
  wish(): CertificateWish
  renewed?(pair: KeyPair): void
}

const retryMs = { first: 2_000, last: 128_000 }
/** No timer is longer: machines sleep, and clocks are set. */
const lookMs = 3_600_000

/** When a certificate is renewed; `share`, from 0 to 1, spreads the nodes of a cluster. */
export function renewalMs({ fromMs, toMs }: Lifetime, share: number): number {
  return Math.round(fromMs + (toMs - fromMs) * (0.7 + 0.2 * share))
}

export class CertificateRotation {
  readonly #options: RotationOptions
  readonly #ending = new AbortController()
  #cert: string | undefined
  #dueMs: number
  #cancel: Cancel = () => undefined
  /** Renewals that failed. */
  failures = 0

  constructor(options: RotationOptions) {
    this.#options = options
    this.#cert = options.pair?.cert
    this.#dueMs = this.#dueOf(this.#cert)
  }

  /** When the certificate ends, in seconds from now: kubelet_certificate_manager_client_ttl_seconds and its sister. */
  get ttlSeconds(): number {
    return this.#cert === undefined ? Number.POSITIVE_INFINITY : (lifetimeOf(this.#cert).toMs - this.#options.clock.now()) / 1_000
  }

  start(): void {
    const { clock } = this.#options
    this.#cancel = clock.timer(Math.min(Math.max(0, this.#dueMs - clock.now()), lookMs), () => {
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
    if (cert === undefined || !isInForce(cert, clock.now())) return clock.now()
    return renewalMs(lifetimeOf(cert), random.next())
  }

  async #renew(): Promise<void> {
    const { client, clock, logger, certDir, name, wish, renewed } = this.#options
    const { signal } = this.#ending
    for (let failures = 0; !signal.aborted; failures++) {
      try {
        const pair = await requestCertificate(client, wish(), clock, signal)
        storePair(certDir, name, pair, clock.now())
        this.#cert = pair.cert
        this.#dueMs = this.#dueOf(pair.cert)
        logger.info('Certificate rotated', { certificate: name, until: new Date(lifetimeOf(pair.cert).toMs).toISOString() })
        renewed?.(pair)
        return this.start()
      } catch (error) {
        if (signal.aborted) return
        this.failures++
        logger.error('The certificate could not be renewed', { certificate: name, error: messageOf(error) })
        await clock.sleep(Math.min(retryMs.first * 2 ** failures, retryMs.last), signal).catch(() => undefined)
      }
    }
  }
}
