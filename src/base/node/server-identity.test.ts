import type { PeerCertificate } from 'node:tls'
import { expect, it } from 'vitest'
import { identityCheck } from './server-identity.js'

const identityError = (name: string, commonName: string, subjectaltname?: string) =>
  identityCheck(name)('', { subject: { CN: commonName }, subjectaltname } as unknown as PeerCertificate)?.message

it('accepts a server by the subject alternative names of its certificate', () => {
  expect(identityError('hook.ns.svc', 'hook', 'DNS:hook.ns, DNS:hook.ns.svc')).toBeUndefined()
  expect(identityError('127.0.0.1', 'hook', 'IP Address:127.0.0.1')).toBeUndefined()
  expect(identityError('fd89::11', 'hook', 'DNS:hook, IP Address:FD89:0:0:0:0:0:0:11')).toBeUndefined()
})

it.each([
  ['hook.ns.svc', 'hook', 'DNS:hook, DNS:hook.ns', 'certificate is valid for hook, hook.ns, not hook.ns.svc'],
  ['hook.ns.svc', 'hook.ns.svc', undefined, 'certificate relies on legacy Common Name field, use SANs instead'],
  ['hook.ns.svc', 'hook', undefined, 'certificate is not valid for any names, but wanted to match hook.ns.svc'],
  ['127.0.0.1', 'hook', 'DNS:localhost', "cannot validate certificate for 127.0.0.1 because it doesn't contain any IP SANs"],
  ['127.0.0.1', 'hook', 'IP Address:10.0.0.1', 'certificate is valid for 10.0.0.1, not 127.0.0.1'],
  ['fd89::11', 'hook', 'DNS:fd89::11, IP Address:FD89:0:0:0:0:0:0:12', 'certificate is valid for FD89:0:0:0:0:0:0:12, not fd89::11'],
])('rejects %s with the certificate of %s (%s)', (name, commonName, names, why) => {
  expect(identityError(name, commonName, names)).toBe(`tls: failed to verify certificate: x509: ${why}`)
})
