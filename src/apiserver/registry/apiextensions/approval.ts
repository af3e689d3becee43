/** CRDs in the k8s.io and kubernetes.io groups need an annotation with an approval URL or the prefix "unapproved" (KEP-1111). */
import type { ObjectMeta } from '../../../api/types/meta-v1.js'

export const approvalAnnotation = 'api-approved.kubernetes.io'

export type Approval = 'missing' | 'unapproved' | 'approved' | 'invalid'

const protectedGroup = /(?:^|\.)(?:k8s|kubernetes)\.io$/
const url = /^[A-Za-z][A-Za-z0-9+.-]*:\/\/[^/?#\s]/

export function isProtectedGroup(group: string): boolean {
  return protectedGroup.test(group)
}

export function approvalOf({ annotations }: ObjectMeta): { readonly state: Approval; readonly reason: string } {
  const value = annotations?.[approvalAnnotation] ?? ''
  const rule = `protected groups must have approval annotation "${approvalAnnotation}"`
  const more = 'see https://github.com/kubernetes/enhancements/pull/1111'
  if (value === '') return { state: 'missing', reason: `${rule}, ${more}` }
  if (value.startsWith('unapproved')) return { state: 'unapproved', reason: `not approved: ${JSON.stringify(value)}` }
  if (url.test(value)) return { state: 'approved', reason: `approved in ${value}` }
  return { state: 'invalid', reason: `${rule} with either a URL or a reason starting with "unapproved", ${more}` }
}
