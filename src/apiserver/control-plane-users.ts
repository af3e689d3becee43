import type { UserInfo } from './authn/authenticator.js'
import type { ApiRequest } from './handler.js'

/** The user of the test SDK's helpers, such as `apply` and `waitFor`. */
export const testHelperUser = 'quorate:test-helper'

const componentUser = /^(system:(apiserver$|kube-|nodes$|node:)|quorate:fleet$)/

/** Returns whether a request comes from Kubernetes itself. This only classifies requests for tests, and must not authorize anything. */
export function isFromKubernetes({ name }: UserInfo, request: ApiRequest): boolean {
  if (componentUser.test(name)) return true
  // An operator can also run in kube-system.
  return name.startsWith('system:serviceaccount:kube-system:') && requestUserAgent(request).startsWith('kube-controller-manager')
}

export function requestUserAgent({ credentials }: ApiRequest): string {
  return credentials.header('user-agent') ?? ''
}
