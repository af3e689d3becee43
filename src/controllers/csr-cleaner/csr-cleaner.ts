/** Deletes old CertificateSigningRequests once an hour. */
import { hasReason } from '../../api/status.js'
import type { CertificateSigningRequest } from '../../api/types/certificates-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { inParallel } from '../common/parallel.js'
import type { Controller, View } from '../controller.js'
import { retried, warning } from '../../base/warning.js'

type Request = CertificateSigningRequest

const hourMs = 3_600_000
const concurrentDeletions = 5

/** Returns a certificate's expiration time, or undefined if the PEM is not a certificate. */
export type NotAfter = (pem: string) => number | undefined

export function certificateCleanerController(notAfter: NotAfter): Controller {
  return {
    name: 'certificatesigningrequest-cleaner-controller',
    watches: [{ resource: resources.certificateSigningRequests, toKeys: () => [] }],
    start: (view) => view.enqueue('all'),
    async reconcile(_, view) {
      const requests = view.lister<Request>(resources.certificateSigningRequests).list()
      await clean(
        requests.filter((request) => isDueForCleanup(request, view.clock.now(), notAfter)),
        view,
      )
      return { requeueAfterMs: hourMs }
    },
  }
}

async function clean(requests: readonly Request[], { client, logger }: View): Promise<void> {
  const errors = await inParallel(requests, concurrentDeletions, async ({ metadata: { name = '', uid } }) => {
    await client.resource(resources.certificateSigningRequests).delete('', name, { preconditions: { uid } })
  })
  for (const error of errors)
    if (!hasReason(error, 'NotFound'))
      logger.warn(warning('Failed to delete a CertificateSigningRequest', retried), { error: messageOf(error) })
}

/** Returns whether the CSR was issued, denied or failed over an hour ago, has been pending for a day, or has an expired certificate. */
export function isDueForCleanup(request: Request, nowMs: number, notAfter: NotAfter): boolean {
  const { status, metadata } = request
  const conditions = status?.conditions ?? []
  if (status?.certificate && (notAfter(atob(status.certificate)) ?? nowMs) < nowMs) return true
  if (conditions.length === 0 && !status?.certificate) return isOlder(metadata.creationTimestamp, 24 * hourMs, nowMs)
  return conditions.some(({ type, lastUpdateTime }) => {
    const counts = type === 'Denied' || type === 'Failed' || (type === 'Approved' && status?.certificate !== undefined)
    return counts && isOlder(lastUpdateTime, hourMs, nowMs)
  })
}

function isOlder(time: string | undefined, ms: number, nowMs: number): boolean {
  return time !== undefined && Date.parse(time) + ms < nowMs
}
