/** The selector matching and lookups that validating and mutating policies share. */
import { forbidden, StatusError } from '../../../api/status.js'
import type { ParamKind, ParamRef } from '../../../api/types/admissionregistration-v1.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { liveObject } from '../../live-objects.js'
import type { AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, nameOf } from '../plugin.js'
import type { Matcher } from './matching.js'
import { ParamSource, type Params } from './params.js'

export class PolicyRun {
  readonly #namespaceOf: (namespace: string, name: string) => Namespace | undefined | Promise<Namespace | undefined>
  readonly #params: ParamSource

  constructor({ access, resources: catalog }: AdmissionDeps) {
    this.#namespaceOf = liveObject<Namespace>(access, resources.namespaces)
    this.#params = new ParamSource(access, catalog)
  }

  /** Returns the request's Namespace, or undefined for a cluster-scoped resource. */
  namespace({ namespace, resource }: AdmissionRequest): Namespace | undefined | Promise<Namespace | undefined> {
    const isNamespace = resource.group === '' && resource.resource === 'namespaces'
    return namespace === '' || isNamespace ? undefined : this.#namespaceOf('', namespace)
  }

  async selects(matcher: Matcher, request: AdmissionRequest): Promise<boolean> {
    return matcher.selects(request, async () => (await this.namespace(request))?.metadata.labels)
  }

  misconfiguration(kind: ParamKind | undefined): string | undefined {
    return this.#params.misconfiguration(kind)
  }

  params(kind: ParamKind | undefined, ref: ParamRef | undefined, { namespace }: AdmissionRequest): Promise<Params> {
    return this.#params.find(kind, ref, namespace)
  }
}

const codes: Readonly<Record<string, number>> = { Forbidden: 403, Unauthorized: 401, RequestEntityTooLarge: 413, Invalid: 422 }

/** Returns a denial with the policy's reason, and with `message` as its only cause. */
export function denied(request: AdmissionRequest, message: string, reason: string, code = codes[reason] ?? 422): StatusError {
  const { status } = forbidden(request.resource, nameIn(request), message)
  return new StatusError({ ...status, reason, code, details: { ...status.details, causes: [{ message }] } })
}

const nameIn = (request: AdmissionRequest): string => (request.ofCollection ? 'Unknown' : nameOf(request))
