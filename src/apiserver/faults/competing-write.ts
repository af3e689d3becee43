/** The writes of the effects CompetingWrite and LoseLease. Each is a request of the rule's author, which is authorized and admitted. */
import type { KubeObject } from '../../api/object.js'
import { internalError, StatusError } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RestRequest } from '../rest/context.js'
import type { ActiveRule } from './active-rule.js'

type MergePatch = Readonly<Record<string, unknown>>

/** Returns a client for requests that the server nests in another request. */
export type ClientAs = (user: UserInfo) => Client

/** A write that fails is recorded in the rule's status and fails the request, because the test would otherwise miss its fault. */
export async function compete(rule: ActiveRule, rest: RestRequest, patch: MergePatch, clientAs: ClientAs): Promise<void> {
  try {
    if (!rule.author) throw new Error('assertion failed: a rule without an author fired')
    await write(clientAs(rule.author), rest, patch)
  } catch (error) {
    if (isMissing(error, rest)) return
    await rule.recordWriteError(messageOf(error))
    throw internalError(`the competing write of FaultRule ${rule.name} failed: ${messageOf(error)}`)
  }
}

async function write(client: Client, { served, info }: RestRequest, patch: MergePatch): Promise<void> {
  const objects = client.resource<KubeObject>(served.info)
  const namespace = served.info.namespaced ? info.namespace : ''
  const subresources = new Set(Object.keys(patch).map((key) => (key === 'status' && served.info.subresources.has(key) ? key : '')))
  for (const subresource of [...subresources].sort())
    await objects.patch(namespace, info.name, { type: 'merge', body: patch }, { subresource, fieldManager: 'competing-writer' })
}

/** Admission also responds with NotFound, for example if the role of a binding does not exist. */
function isMissing(error: unknown, { info }: RestRequest): boolean {
  return error instanceof StatusError && error.reason === 'NotFound' && error.status.details?.kind === info.resource
}
