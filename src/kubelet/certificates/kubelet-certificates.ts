/** Rotates a running kubelet's client and serving certificates, and exports their metrics. */
import type { Metrics } from '../../base/metrics.js'
import type { NodeAddress } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { KubeletConfiguration } from '../configuration/kubelet-fields.js'
import { keyAlgorithmOf } from './key-algorithm.js'
import { CertificateRotation } from './rotation.js'
import { isValidAt, storedPair } from '../../pki/key-pair-store.js'

export interface KubeletCertificatesOptions {
  readonly deps: HostedDeps
  readonly client: Client
  readonly configuration: Pick<
    KubeletConfiguration,
    'rotateCertificates' | 'serverTLSBootstrap' | 'tlsCertFile' | 'clientCertificateKeyAlgorithm' | 'serverCertificateKeyAlgorithm'
  >
  /** The resolved path of --cert-dir. */
  readonly certDir: string
  readonly nodeName: string
  /** Resolves to the client certificate, or to undefined if the kubelet uses other credentials. */
  readonly pair: Promise<KeyPair | undefined>
  addresses(): readonly NodeAddress[]
}

interface TlsServer {
  setCertificate(cert: string, key: string): void
}

export interface KubeletCertificates {
  /** The stored serving certificate to start with, if it is valid. */
  readonly serving: KeyPair | undefined
  start(server: TlsServer | undefined): void
  measure(metrics: Metrics): void
  stop(): void
}

export function kubeletCertificates(options: KubeletCertificatesOptions): KubeletCertificates {
  const { deps, client, configuration, certDir, nodeName, pair, addresses } = options
  const { clock, random, logger } = deps
  const common = { clock, random, logger, client, certDir }
  const stored = configuration.serverTLSBootstrap ? storedPair(certDir, 'kubelet-server') : undefined
  const serving = stored && isValidAt(stored.cert, clock.now()) ? stored : undefined
  let server: TlsServer | undefined
  let own: CertificateRotation | undefined
  let stopped = false
  const startOwn = (known: KeyPair | undefined) => {
    if (!known || stopped) return
    own = new CertificateRotation({
      ...common,
      name: 'kubelet-client',
      pair: known,
      template: () => ({
        nodeName,
        signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
        algorithm: keyAlgorithmOf(configuration.clientCertificateKeyAlgorithm),
      }),
    })
    own.start()
  }
  const served =
    configuration.serverTLSBootstrap && configuration.tlsCertFile === ''
      ? new CertificateRotation({
          ...common,
          name: 'kubelet-server',
          pair: serving,
          template: () => ({
            nodeName,
            signerName: 'kubernetes.io/kubelet-serving',
            algorithm: keyAlgorithmOf(configuration.serverCertificateKeyAlgorithm),
            ...namesOf(addresses()),
          }),
          renewed: ({ cert, key }) => server?.setCertificate(cert, key),
        })
      : undefined
  return {
    serving,
    start(listening) {
      server = listening
      if (configuration.rotateCertificates) pair.then(startOwn, () => undefined)
      if (listening) served?.start()
    },
    measure(metrics) {
      const measured = (which: string, errors: string, rotation: () => CertificateRotation | undefined) => {
        metrics.counterOf(errors, `Number of failed renewals of the kubelet's ${which} certificate.`, [], () => [
          [[], rotation()?.failures ?? 0],
        ])
        metrics.gaugeOf(
          `kubelet_certificate_manager_${which}_ttl_seconds`,
          `Time until the kubelet's ${which} certificate expires, in seconds.`,
          [],
          () => [[[], rotation()?.ttlSeconds ?? Number.POSITIVE_INFINITY]],
        )
      }
      if (configuration.rotateCertificates) measured('client', 'kubelet_certificate_manager_client_expiration_renew_errors', () => own)
      if (served) measured('server', 'kubelet_server_expiration_renew_errors', () => served)
    },
    stop() {
      stopped = true
      own?.stop()
      served?.stop()
    },
  }
}

/** Returns the node's addresses as the SANs that the kubelet-serving signer allows. */
function namesOf(addresses: readonly NodeAddress[]) {
  const of = (...types: readonly string[]) => [
    ...new Set(addresses.filter(({ type }) => types.includes(type)).map(({ address }) => address)),
  ]
  return { dnsNames: of('Hostname', 'InternalDNS', 'ExternalDNS'), ipAddresses: of('InternalIP', 'ExternalIP') }
}
