/** The certificates of a running kubelet: the one it shows to the API server, and the one that its own server has. */
import type { Metrics } from '../../base/metrics.js'
import type { NodeAddress } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { KubeletConfiguration } from '../../kubelet/configuration/kubelet-fields.js'
import type { Serving } from '../serving/serve.js'
import { CertificateRotation } from '../../kubelet/certificates/rotation.js'
import { isInForce, storedPair } from '../../pki/key-pair-store.js'

export interface KubeletCertificatesOptions {
  readonly deps: HostedDeps
  readonly client: Client
  readonly configuration: Pick<KubeletConfiguration, 'rotateCertificates' | 'serverTLSBootstrap' | 'tlsCertFile'>
  /** --cert-dir, as a path of this machine. */
  readonly certDir: string
  readonly nodeName: string
  /** The client certificate, once there is one; undefined: the kubelet proves itself by something else. */
  readonly pair: Promise<KeyPair | undefined>
  addresses(): readonly NodeAddress[]
}

export interface KubeletCertificates {
  /** What the server begins with, when there is one that was granted. */
  readonly serving: KeyPair | undefined
  start(server: Serving | undefined): void
  measure(metrics: Metrics): void
  stop(): void
}

export function kubeletCertificates(options: KubeletCertificatesOptions): KubeletCertificates {
  const { deps, client, configuration, certDir, nodeName, pair, addresses } = options
  const { clock, random, logger } = deps
  const common = { clock, random, logger, client, certDir }
  const stored = configuration.serverTLSBootstrap ? storedPair(certDir, 'kubelet-server') : undefined
  const serving = stored && isInForce(stored.cert, clock.now()) ? stored : undefined
  let server: Serving | undefined
  let own: CertificateRotation | undefined
  let stopped = false
  const startOwn = (known: KeyPair | undefined) => {
    if (!known || stopped) return
    own = new CertificateRotation({
      ...common,
      name: 'kubelet-client',
      pair: known,
      wish: () => ({ nodeName, signerName: 'kubernetes.io/kube-apiserver-client-kubelet' }),
    })
    own.start()
  }
  const served =
    configuration.serverTLSBootstrap && configuration.tlsCertFile === ''
      ? new CertificateRotation({
          ...common,
          name: 'kubelet-server',
          pair: serving,
          wish: () => ({ nodeName, signerName: 'kubernetes.io/kubelet-serving', ...namesOf(addresses()) }),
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
        metrics.counterOf(errors, `Renewals of the kubelet's ${which} certificate that failed.`, [], () => [
          [[], rotation()?.failures ?? 0],
        ])
        metrics.gaugeOf(
          `kubelet_certificate_manager_${which}_ttl_seconds`,
          `How long the kubelet's ${which} certificate is still in force.`,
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

/** Of every address that the node has, as the signer of kubelet-serving allows them. */
function namesOf(addresses: readonly NodeAddress[]) {
  const of = (...types: readonly string[]) => [
    ...new Set(addresses.filter(({ type }) => types.includes(type)).map(({ address }) => address)),
  ]
  return { dnsNames: of('Hostname', 'InternalDNS', 'ExternalDNS'), ipAddresses: of('InternalIP', 'ExternalIP') }
}
