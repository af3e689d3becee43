/**
 * Calls a CRD's conversion webhook with a v1 or v1beta1 ConversionReview. In metadata, the webhook can change only labels and annotations.
 */
import { parseJson, stringifyJson } from '../../api/codec/exact-json.js'
import type { UnknownObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import { type StatusError, unexplained } from '../../api/status.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { mustBeAnnotations, mustBeLabels } from '../../api/validation/names.js'
import type { WebhookConversion } from '../../api/types/apiextensions-v1.js'
import { messageOf } from '../../base/errors.js'
import { callWebhook, SkippedWebhook, type WebhookDeps } from '../webhooks/call-webhook.js'
import { withoutLoneSurrogates } from '../../api/codec/json-text.js'

/** Converts objects to `apiVersion` and preserves their order. Rejects with status 500 if the webhook fails. */
export type Converter = (objects: readonly UnknownObject[], apiVersion: string) => Promise<UnknownObject[]>

const timeoutSeconds = 30
const reviewVersions = ['v1', 'v1beta1']

export function conversionWebhook({ clientConfig, conversionReviewVersions }: WebhookConversion, deps: WebhookDeps): Converter {
  const version = conversionReviewVersions.find((each) => reviewVersions.includes(each))
  return async (objects, apiVersion) => {
    const [first] = objects
    if (!first) return []
    try {
      if (!version) throw new Error('no supported conversion review versions')
      const uid = deps.random.uuid()
      const request = { uid, desiredAPIVersion: apiVersion, objects }
      const review = stringifyJson({ kind: 'ConversionReview', apiVersion: `apiextensions.k8s.io/${version}`, request })
      const converted = readReview(version, uid, await callWebhook(clientConfig ?? {}, review, timeoutSeconds, deps))
      if (converted.length !== objects.length) throw new Error(`returned ${converted.length} objects, expected ${objects.length}`)
      return converted.map((object, index) => checked(object, objects[index] as UnknownObject, apiVersion, index))
    } catch (error) {
      // A skipped webhook behaves like the conversion strategy None.
      if (error instanceof SkippedWebhook) return objects.map((object) => ({ ...object, apiVersion }))
      throw failure(first, messageOf(error))
    }
  }
}

function failure({ apiVersion, kind }: UnknownObject, why: string): StatusError {
  return unexplained(500, `conversion webhook for ${String(apiVersion)}, Kind=${String(kind)} failed: ${why}`)
}

interface Review {
  readonly kind?: string
  readonly apiVersion?: string
  readonly response?: {
    readonly uid?: string
    readonly result?: { readonly status?: string; readonly message?: string }
    readonly convertedObjects?: readonly unknown[]
  }
}

function readReview(version: string, uid: string, text: string): readonly unknown[] {
  const { kind, apiVersion, response } = parseJson(withoutLoneSurrogates(text)) as Review
  if (version === 'v1' && (kind !== 'ConversionReview' || apiVersion !== 'apiextensions.k8s.io/v1'))
    throw new Error(`expected webhook response of apiextensions.k8s.io/v1, Kind=ConversionReview, got ${apiVersion}, Kind=${kind}`)
  if (!response) throw new Error('no response provided')
  if (version === 'v1' && response.uid !== uid)
    throw new Error(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response.uid)}`)
  const { result, convertedObjects } = response
  if (result?.status !== 'Success')
    throw new Error(result?.message || `response.result.status was '${result?.status ?? ''}', not 'Success'`)
  return convertedObjects ?? []
}

/** Validates a converted object and restores the metadata that a webhook cannot change. */
function checked(answer: unknown, sent: UnknownObject, apiVersion: string, index: number): UnknownObject {
  const invalidObject = (why: string) => new Error(`returned invalid converted object at index ${index}: ${why}`)
  if (typeof answer !== 'object' || answer === null || Array.isArray(answer)) throw invalidObject('it is not an object')
  const object = answer as UnknownObject
  if (object.apiVersion !== apiVersion) throw invalidObject(`invalid groupVersion (expected ${apiVersion}, received ${object.apiVersion})`)
  if (object.kind !== sent.kind) throw invalidObject(`invalid kind (expected ${sent.kind}, received ${object.kind})`)
  const { metadata } = object
  if (typeof metadata !== 'object' || metadata === null) throw invalidObject('missing metadata')
  for (const name of ['name', 'namespace', 'uid'] as const)
    if ((metadata[name] ?? '') !== (sent.metadata[name] ?? ''))
      throw invalidObject(`must have the same ${name}: ${sent.metadata[name] ?? ''} != ${metadata[name] ?? ''}`)
  const { labels, annotations } = metadata
  const errors = new FieldErrors()
  // The webhook is not at fault for invalid values that it received. Validation reports those to the client.
  if (!sameJson(labels, sent.metadata.labels)) mustBeLabels(errors, 'metadata.labels', labels)
  if (!sameJson(annotations, sent.metadata.annotations)) mustBeAnnotations(errors, 'metadata.annotations', annotations)
  const [error] = errors.list
  if (error) throw invalidObject(`${error.path}: ${error.detail}`)
  const { labels: _, annotations: __, ...rest } = sent.metadata
  return { ...object, metadata: { ...rest, ...(labels ? { labels } : {}), ...(annotations ? { annotations } : {}) } }
}
