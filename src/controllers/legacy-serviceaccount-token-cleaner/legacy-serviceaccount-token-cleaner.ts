/**
 * Invalidates auto-generated ServiceAccount token Secrets that were unused for the cleanup period, a year by default, and deletes them
 * after another period (KEP-2799). It skips manually created tokens and tokens that pods mount.
 */
import { keyOf } from '../../api/object.js'
import { podReferences } from '../../api/pods/references.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { ConfigMap, Pod, Secret, ServiceAccount } from '../../api/types/core-v1.js'
import { legacyTokenInvalidSinceLabel, legacyTokenLastUsedLabel, serviceAccountNameAnnotation } from '../../api/well-known.js'
import { dateOf } from '../../base/clock.js'
import { dayMs } from '../../base/duration.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { inParallel } from '../common/parallel.js'
import type { Controller, View } from '../controller.js'
import { retried, warning } from '../../base/warning.js'

const concurrentWrites = 5

/** `cleanUpPeriodMs`: --legacy-service-account-token-clean-up-period. */
export function legacyTokenCleanerController(cleanUpPeriodMs: number): Controller {
  return {
    name: 'legacy-serviceaccount-token-cleaner-controller',
    watches: [
      { resource: resources.secrets, selection: { fieldSelector: 'type=kubernetes.io/service-account-token' }, toKeys: () => [] },
      { resource: resources.serviceAccounts, toKeys: () => [] },
      { resource: resources.pods, toKeys: () => [] },
    ],
    start: (view) => view.enqueue('all'),
    async reconcile(_, view) {
      const horizonMs = view.clock.now() - cleanUpPeriodMs
      const since = await trackedSinceMs(view)
      // Usage is known only if tracking has been on for the whole period.
      if (since !== undefined && since <= horizonMs) await clean(view, horizonMs)
      return { requeueAfterMs: dayMs }
    },
  }
}

/** Returns the start of the first full day of usage tracking, as recorded by the API servers. */
async function trackedSinceMs({ client }: View): Promise<number | undefined> {
  const name = 'kube-apiserver-legacy-service-account-token-tracking'
  const tracking = await ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', name))
  const since = tracking?.data?.['since']
  return isDate(since) ? Date.parse(since) + dayMs : undefined
}

async function clean(view: View, horizonMs: number): Promise<void> {
  const { client, clock, logger } = view
  const mounted = new Set<string>()
  for (const pod of view.lister<Pod>(resources.pods).list())
    for (const name of podReferences(pod).secrets) mounted.add(`${pod.metadata.namespace}/${name}`)
  const accounts = view.lister<ServiceAccount>(resources.serviceAccounts)
  const generated = view
    .lister<Secret>(resources.secrets)
    .list()
    .filter((secret) => !mounted.has(keyOf(secret)) && isGenerated(secret, accounts.get(accountKeyOf(secret))))
  const secrets = client.resource<Secret>(resources.secrets)
  const errors = await inParallel(generated, concurrentWrites, async (secret) => {
    const { namespace = '', name = '', uid, resourceVersion } = secret.metadata
    const action = cleanupActionOf(secret, horizonMs)
    if (action === 'invalidate') {
      const body = { metadata: { uid, labels: { [legacyTokenInvalidSinceLabel]: dateOf(clock.now()) } } }
      await secrets.patch(namespace, name, { type: 'merge', body })
    } else if (action === 'delete') await secrets.delete(namespace, name, { preconditions: { resourceVersion } })
  })
  for (const error of errors)
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict'))
      logger.warn(warning('Failed to clean up an unused ServiceAccount token', retried), { error: messageOf(error) })
}

const accountKeyOf = ({ metadata: { namespace, annotations = {} } }: Secret) => `${namespace}/${annotations[serviceAccountNameAnnotation]}`

/** Returns whether the token was auto-generated. Only those tokens are listed in their ServiceAccount. */
function isGenerated({ metadata: { name, annotations = {} } }: Secret, account: ServiceAccount | undefined): boolean {
  const uid = annotations['kubernetes.io/service-account.uid']
  return (!uid || uid === account?.metadata.uid) && (account?.secrets ?? []).some((secret) => secret.name === name)
}

/** Decides how to handle an auto-generated token. It is kept if it was created or used since `horizonMs`. */
export function cleanupActionOf({ metadata }: Secret, horizonMs: number): 'keep' | 'invalidate' | 'delete' {
  const { creationTimestamp = '', deletionTimestamp, labels = {} } = metadata
  if (deletionTimestamp || !(Date.parse(creationTimestamp) < horizonMs)) return 'keep'
  const horizon = dateOf(horizonMs)
  const used = labels[legacyTokenLastUsedLabel]
  // A missing label means no use since tracking began. An invalid date proves nothing, so keep the token.
  if (used !== undefined && !(isDate(used) && used < horizon)) return 'keep'
  const since = labels[legacyTokenInvalidSinceLabel]
  if (!isDate(since)) return 'invalidate'
  return since < horizon ? 'delete' : 'keep'
}

function isDate(text: string | undefined): text is string {
  return text !== undefined && /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text))
}
