import type { GroupVersionResource, UnknownObject } from '../../api/object.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { DeletionOptions } from '../registry/deletion.js'

/**
 * A create-only resource that is never stored, such as TokenReview or serviceaccounts/token. The caller authorizes the request, decodes and
 * defaults the body, and sends the returned object with status 201.
 */
export interface VirtualResource {
  readonly resource: GroupVersionResource
  /** The subresource of `resource`, or an empty string for a top-level resource. */
  readonly subresource: string
  /** Older apiVersions that are still accepted. */
  readonly formerVersions?: readonly string[]
  create(object: UnknownObject, context: VirtualContext): Promise<UnknownObject>
}

export interface VirtualContext {
  readonly user: UserInfo
  /** The namespace in the URL, or an empty string. */
  readonly namespace: string
  /** The parent's name for a subresource, or an empty string. */
  readonly name: string
  readonly dryRun: boolean
  /** Runs validating admission. Call it after validating the body. */
  validateAdmission(): Promise<void>
  /** Adds an audit annotation. It is undefined if the request is not audited. */
  readonly annotate?: Annotate
  /** Updates the parent's status without admission or field tracking. */
  updateParent(change: (old: UnknownObject) => UnknownObject): Promise<UnknownObject>
  /** Deletes the parent and returns its last state. It skips admission, because the subresource request has already been admitted. */
  deleteParent(options: DeletionOptions & { readonly dryRun?: boolean }): Promise<UnknownObject>
}

/** The key of a virtual resource in a map: "group/resource" or "group/resource/subresource", of any version. */
export function virtualKey(of: Pick<GroupVersionResource, 'group' | 'resource'>, subresource = ''): string {
  return `${of.group}/${of.resource}${subresource ? `/${subresource}` : ''}`
}
