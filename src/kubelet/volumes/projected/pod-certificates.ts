/** Requests the certificates of podCertificate volume sources and refreshes them (KEP-4317). Private keys never leave the node. */
import type { PodCertificateRequest } from '../../../api/types/certificates-v1.js'
import type { Pod, PodCertificateProjection } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { pemCertificates } from '../../../base/pem.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { createStubRequest } from '../../../pki/pod-certificates.js'

export interface Credentials {
  /** The private key as PEM. */
  readonly key: string
  /** The certificate and its intermediates as PEM. */
  readonly chain: string
}

interface Projection {
  issued?: Credentials & { readonly refreshAtMs: number; readonly notAfterMs: number }
  pending?: { readonly name: string; readonly key: string }
  /** The signer's reason for denying or failing a request. As in Kubernetes, the kubelet then sends no other request. */
  rejection?: string
}

export class PodCertificates {
  readonly #client: Client
  readonly #clock: Clock
  /** The state of each source, by volume directory and index. */
  readonly #volumes = new Map<string, Projection[]>()

  constructor(client: Client, clock: Clock) {
    this.#client = client
    this.#clock = clock
  }

  /**
   * Returns the current credentials of one source. Throws until the first certificate is issued. Each call advances the request by one
   * step. The kubelet repeats the call until the volume is mounted, and periodically after that.
   */
  async credentials(pod: Pod, directory: string, index: number, source: PodCertificateProjection): Promise<Credentials> {
    const projections = this.#volumes.get(directory) ?? []
    this.#volumes.set(directory, projections)
    const projection = (projections[index] ??= {})
    if (!projection.rejection && this.#clock.now() >= (projection.issued?.refreshAtMs ?? 0)) {
      try {
        projection.pending ??= await this.#request(pod, source)
        await this.#collect(pod, projection)
      } catch (error) {
        // A failed refresh must not hold back the other files of the volume while the certificate is valid.
        if (this.#clock.now() >= (projection.issued?.notAfterMs ?? 0)) throw error
      }
    }
    if (projection.rejection) throw new Error(projection.rejection)
    if (projection.issued) return projection.issued
    throw new Error(`waiting for signer ${source.signerName} to issue PodCertificateRequest ${projection.pending?.name ?? ''}`)
  }

  forget(directory: string): void {
    this.#volumes.delete(directory)
  }

  async #request({ metadata, spec }: Pod, source: PodCertificateProjection): Promise<Projection['pending']> {
    const { namespace = '', name: podName = '', uid: podUID = '' } = metadata
    const { serviceAccountName = '', nodeName = '' } = spec ?? {}
    const [account, node, { key, request }] = await Promise.all([
      this.#client.resource(resources.serviceAccounts).get(namespace, serviceAccountName),
      this.#client.resource(resources.nodes).get('', nodeName),
      createStubRequest(source.keyType),
    ])
    const created = await this.#client.resource(resources.podCertificateRequests).create({
      metadata: { namespace, generateName: 'req-', ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: podName, uid: podUID }] },
      spec: {
        signerName: source.signerName,
        podName,
        podUID,
        serviceAccountName,
        serviceAccountUID: account.metadata.uid ?? '',
        nodeName,
        nodeUID: node.metadata.uid ?? '',
        maxExpirationSeconds: source.maxExpirationSeconds,
        stubPKCS10Request: request,
        unverifiedUserAnnotations: source.userAnnotations,
      },
    })
    return { name: created.metadata.name ?? '', key }
  }

  /** Stores the signer's decision about the pending request, if there is one. */
  async #collect({ metadata: { namespace = '' }, spec }: Pod, projection: Projection): Promise<void> {
    const { name = '', key = '' } = projection.pending ?? {}
    // A node can list its requests, but a get of a deleted one is forbidden, which would hide that it is gone.
    const fieldSelector = `spec.nodeName=${spec?.nodeName},metadata.name=${name}`
    const { items } = await this.#client
      .resource<PodCertificateRequest>(resources.podCertificateRequests)
      .list({ namespace, fieldSelector })
    const { conditions: [decision] = [], certificateChain = '', beginRefreshAt = '', notAfter = '' } = items[0]?.status ?? {}
    if (items.length > 0 && !decision) return
    projection.pending = undefined
    if (decision?.type === 'Issued') {
      const chain = pemCertificates(certificateChain).map((certificate) => `${certificate}\n`)
      projection.issued = { key, chain: chain.join(''), refreshAtMs: Date.parse(beginRefreshAt), notAfterMs: Date.parse(notAfter) }
    } else if (decision) {
      projection.rejection = `PodCertificateRequest ${name} has the condition ${decision.type}: ${decision.reason}: ${decision.message}`
    }
  }
}
