/** Parses the --requestheader-* flags, which configure authentication by a front proxy. */
import type { RequestHeaderOptions } from '../apiserver/authn/request-header.js'
import type { Flags } from '../component-base/flags/flags.js'

export function requestHeaderOptions(flags: Flags): RequestHeaderOptions {
  const headers = (name: string) => flags.list(name).map((header) => header.toLowerCase())
  return {
    usernameHeaders: headers('requestheader-username-headers'),
    uidHeaders: headers('requestheader-uid-headers'),
    groupHeaders: headers('requestheader-group-headers'),
    extraHeaderPrefixes: headers('requestheader-extra-headers-prefix'),
    allowedNames: flags.list('requestheader-allowed-names'),
  }
}
