/** Builds AdmissionReview requests and parses their responses. */
import { stringifyJson } from '../../../api/codec/exact-json.js'
import { jsonSyntaxError } from '../../../api/codec/json-syntax-error.js'
import { StatusError } from '../../../api/status.js'
import { messageOf } from '../../../base/errors.js'
import type { Status } from '../../../api/types/meta-v1.js'
import type { AdmissionRequest } from '../admission.js'
import type { RequestView } from '../policies/request-views.js'
import type { ViewedObjects } from '../policies/versioned-objects.js'

export interface ReviewResponse {
  readonly allowed: boolean
  readonly status?: Status
  readonly warnings: readonly string[]
  /** Audit annotations, whose keys do not yet have the webhook's name as a prefix. */
  readonly auditAnnotations: Readonly<Record<string, string>>
  /** The serialized JSON patch. */
  readonly patch?: string
}

/** The supported AdmissionReview versions. */
const versions = ['v1', 'v1beta1'] as const
type Version = (typeof versions)[number]

export interface SentReview {
  readonly version: Version
  readonly uid: string
  /** Whether the response may contain a patch. */
  readonly mutates: boolean
}

export function reviewVersion(accepted: readonly string[]): Version | undefined {
  return accepted.find((version): version is Version => (versions as readonly string[]).includes(version))
}

const optionKinds: Readonly<Record<string, string>> = { CREATE: 'CreateOptions', UPDATE: 'UpdateOptions', DELETE: 'DeleteOptions' }

export function reviewOf(version: Version, uid: string, request: AdmissionRequest, view: RequestView, objects: ViewedObjects): string {
  const { operation, subresource, name, namespace, user, dryRun, options, ofCollection } = request
  const optionsKind = optionKinds[operation]
  return stringifyJson({
    kind: 'AdmissionReview',
    apiVersion: `admission.k8s.io/${version}`,
    request: {
      uid,
      kind: view.kind,
      resource: view.resource,
      ...(subresource ? { subResource: subresource, requestSubResource: subresource } : {}),
      requestKind: request.kind,
      requestResource: request.resource,
      ...(name && !ofCollection ? { name } : {}),
      ...(namespace ? { namespace } : {}),
      operation,
      userInfo: {
        username: user.name,
        ...(user.uid === undefined ? {} : { uid: user.uid }),
        groups: user.groups,
        ...(user.extra ? { extra: user.extra } : {}),
      },
      object: objects.object ?? null,
      oldObject: objects.oldObject ?? null,
      dryRun,
      options: optionsKind ? { ...options, kind: optionsKind, apiVersion: 'meta.k8s.io/v1' } : null,
    },
  })
}

/** The webhook responded with an invalid AdmissionReview. */
export class InvalidReviewResponse extends Error {
  override readonly name = 'InvalidReviewResponse'
}

const invalid = (why: string) => new InvalidReviewResponse(`received invalid webhook response: ${why}`)

/** Parses a response. Throws a plain Error if it cannot be decoded, and InvalidReviewResponse if its content is invalid. */
export function readReviewResponse({ version, uid, mutates }: SentReview, text: string): ReviewResponse {
  const review = parsed(text, (why) => new Error(`couldn't get version/kind; json parse error: ${why}`))
  const { response, kind, apiVersion } = (review ?? {}) as { kind?: unknown; apiVersion?: unknown; response?: Record<string, unknown> }
  if (version === 'v1') {
    const isOther = (kind !== undefined && kind !== 'AdmissionReview') || (apiVersion !== undefined && apiVersion !== 'admission.k8s.io/v1')
    if (isOther)
      throw new Error(
        `expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got ${String(apiVersion)}, Kind=${String(kind)}`,
      )
    if (response && response.uid !== uid)
      throw invalid(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response.uid ?? '')}`)
  }
  if (!response) throw invalid('webhook response was absent')
  const { allowed, status, warnings, patch, patchType, auditAnnotations } = response
  if (version === 'v1' && patch && !mutates) throw invalid('validating webhook may not return response.patch')
  if (version === 'v1' && patch && !patchType) throw invalid('webhook returned response.patch but not response.patchType')
  return {
    allowed: allowed === true,
    warnings: Array.isArray(warnings) ? warnings.filter((warning): warning is string => typeof warning === 'string') : [],
    auditAnnotations: typeof auditAnnotations === 'object' && auditAnnotations !== null ? (auditAnnotations as Record<string, string>) : {},
    ...(typeof status === 'object' && status !== null ? { status: status as Status } : {}),
    ...(allowed === true && typeof patch === 'string' && patch !== '' ? patchOf(patch, version === 'v1' ? patchType : 'JSONPatch') : {}),
  }
}

function parsed(text: string, toError: (why: string) => Error): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw toError(jsonSyntaxError(text) ?? messageOf(error))
  }
}

/** Decodes a base64 patch, and omits an empty one. */
function patchOf(encoded: string, type: unknown): Pick<ReviewResponse, 'patch'> {
  const patch = new TextDecoder().decode(Uint8Array.from(atob(encoded), (c) => c.charCodeAt(0)))
  const operations = parsed(patch, (why) => new InvalidReviewResponse(`received undecodable patch in webhook response: ${why}`))
  if (operations === null || (Array.isArray(operations) && operations.length === 0)) return {}
  if (type !== 'JSONPatch') throw new InvalidReviewResponse(`unsupported patch type ${JSON.stringify(type)}`)
  return { patch }
}

/** Returns the error that a client receives when a webhook denies its request. */
export function denialOf(webhook: string, status: Status | undefined): StatusError {
  const by = `admission webhook ${JSON.stringify(webhook)} denied the request`
  const message = status?.message ? `${by}: ${status.message}` : status?.reason ? `${by}: ${status.reason}` : `${by} without explanation`
  // A denial must never have a success code.
  const code = status?.code !== undefined && status.code >= 400 ? status.code : 400
  return new StatusError({ kind: 'Status', apiVersion: 'v1', metadata: {}, ...status, status: 'Failure', message, code })
}
