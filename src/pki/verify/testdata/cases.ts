/** Chains for a server, each with the start of the error from Go's crypto/x509, or "" if Go accepts it. */
import { extension, oids } from '../../certificates.js'
import { type Der, explicit, nothing, sequence } from '../../der.js'
import { ca, certify, constraint, dns, email, ip, keyUsage, names, notCa, type Template, type TestCertificate, uri, usages } from './certificates.js'

export interface Chain {
  readonly sent: readonly TestCertificate[]
  readonly roots: readonly TestCertificate[]
  readonly host: string
}

const host = 'hook.example.svc'
const named = names(dns(host))
// words-ok: Go's x509 package returns this message.
const unknown = 'x509: certificate signed by unknown authority'
const expired = 'x509: certificate has expired or is not yet valid'
const wrongName = 'x509: certificate is valid for '
const wrongUsage = 'x509: certificate specifies an incompatible key usage'
const constrained = 'x509: a root or intermediate certificate is not authorized to sign for this name'
const unknownExtension = (critical: boolean): Der => extension('1.2.3.4', nothing, { critical })

interface Changes {
  readonly root?: Partial<Template>
  readonly middle?: Partial<Template>
  readonly leaf?: Partial<Template>
  readonly host?: string
}

/** Returns a valid chain with these changes. It has an intermediate CA only if `middle` is set. */
function chain(changes: Changes = {}): Chain {
  const root = certify({ name: 'root', extensions: [ca()], ...changes.root })
  const middle = changes.middle && certify({ name: 'middle', issuer: root, extensions: [ca()], ...changes.middle })
  const leaf = certify({ name: 'leaf', issuer: middle ?? root, extensions: [named], ...changes.leaf })
  return { sent: middle ? [leaf, middle] : [leaf], roots: [root], host: changes.host ?? host }
}

const withLeaf = (...extensions: Der[]): Chain => chain({ leaf: { extensions } })
const withRoot = (...extensions: Der[]): Chain => chain({ root: { extensions } })
const withNames = (asked: string, ...all: Der[]): Chain => chain({ leaf: { extensions: [names(...all)] }, host: asked })
const limited = (limit: Der, ...more: Der[]): Chain =>
  chain({ root: { extensions: [ca(), limit] }, leaf: { extensions: [names(dns(host), ...more)] } })
const trusting = (given: Chain, at: number): Chain => ({ ...given, roots: given.sent.slice(at, at + 1) })
const sending = (given: Chain, sent: (own: Chain['sent']) => Chain['sent']): Chain => ({ ...given, sent: sent(given.sent) })
const tenNetwork = ip(10, 0, 0, 0, 255, 0, 0, 0)

export const cases: readonly (readonly [title: string, chain: Chain, error: string])[] = [
  ['a leaf from the CA', chain(), ''],
  ['empty subjects', chain({ root: { name: '' }, leaf: { name: '' } }), ''],
  ["a leaf with its CA's subject", chain({ leaf: { name: 'root' } }), ''],
  ['one subject in the whole chain', chain({ middle: { name: 'root' }, leaf: { name: 'root' } }), ''],
  ['another CA with the same subject', { ...chain(), roots: chain().roots }, unknown],
  ['an empty bundle', { ...chain(), roots: [] }, unknown],
  ['a self-signed leaf that is not in the bundle', chain({ leaf: { issuer: undefined } }), unknown],
  ['a self-signed leaf in the bundle', trusting(chain({ leaf: { issuer: undefined } }), 0), ''],
  ['a leaf in the bundle without its CA', trusting(chain(), 0), ''],
  ['an expired leaf in the bundle', trusting(chain({ leaf: { days: [-2, -1] } }), 0), expired],
  ['a leaf in the bundle for another host', trusting(chain({ host: 'other' }), 0), wrongName],
  ['an intermediate', chain({ middle: {} }), ''],
  ['an intermediate in the bundle without its root', trusting(chain({ middle: {} }), 1), ''],
  ['an intermediate that is not sent', sending(chain({ middle: {} }), (own) => own.slice(0, 1)), unknown],
  ['an unrelated certificate before the intermediate', sending(chain({ middle: {} }), (own) => own.toSpliced(1, 0, ...chain().roots)), ''],
  ['an expired leaf', chain({ leaf: { days: [-2, -1] } }), expired],
  ['a leaf that is not yet valid', chain({ leaf: { days: [1, 2] } }), expired],
  ['an expired root', chain({ root: { days: [-2, -1] } }), expired],
  ['an expired intermediate', chain({ middle: { days: [-2, -1] } }), expired],
  ['a root of version 1', chain({ root: { extensions: undefined } }), ''],
  ['an intermediate of version 1', chain({ middle: { extensions: undefined } }), 'x509: certificate is not authorized to sign other certificates'],
  ['a root without basic constraints', withRoot(), unknown],
  ['a root that is no CA', withRoot(notCa), unknown],
  ['an intermediate that is no CA', chain({ middle: { extensions: [notCa] } }), unknown],
  ['a root whose key may sign certificates', withRoot(ca(), keyUsage(0b100)), ''],
  ['a root whose key may not sign certificates', withRoot(ca(), keyUsage(0b1000_0000)), unknown],
  ['a path within the length limit', chain({ root: { extensions: [ca(1)] }, middle: { extensions: [ca(0)] } }), ''],
  ['a path over the length limit', chain({ root: { extensions: [ca(0)] }, middle: {} }), 'x509: too many intermediates'],
  ['a leaf signed with SHA-1', chain({ leaf: { hash: 'sha1' } }), unknown],
  ['a root that signed itself with SHA-1', chain({ root: { hash: 'sha1' } }), ''],
  ['a leaf for servers', withLeaf(named, usages(oids.client, oids.server)), ''],
  ['a leaf for any usage', withLeaf(named, usages('2.5.29.37.0')), ''],
  ['a leaf for clients', withLeaf(named, usages(oids.client)), wrongUsage],
  ['a root for clients', withRoot(ca(), usages(oids.client)), wrongUsage],
  ['an unknown extension', withLeaf(named, unknownExtension(false)), ''],
  ['an unknown critical extension', withLeaf(named, unknownExtension(true)), 'x509: unhandled critical extension'],
  ['an unknown critical extension in the root', withRoot(ca(), unknownExtension(true)), 'x509: unhandled critical extension'],
  ['critical names', withLeaf(extension(oids.subjectAltName, sequence(dns(host)), { critical: true })), ''],
  ['another name', withNames(host, dns('a'), dns('b')), `${wrongName}a, b, not ${host}`],
  ['a name in another case', withNames('Hook.example.', dns('hook.EXAMPLE')), ''],
  ['a wildcard', withNames('a.svc', dns('*.svc')), ''],
  ['a wildcard for two labels', withNames(host, dns('*.svc')), wrongName],
  ['a wildcard for part of a label', withNames(host, dns('h*.example.svc')), wrongName],
  ['only a common name', chain({ leaf: { name: host, extensions: [] } }), 'x509: certificate relies on legacy Common Name field'],
  ['only an IP address', withNames(host, ip(10, 0, 0, 1)), 'x509: certificate is not valid for any names'],
  ['an IPv4 address', withNames('10.0.0.1', ip(10, 0, 0, 1)), ''],
  ['an IPv6 address', withNames('0::1', ip(...Array<number>(15).fill(0), 1)), ''],
  ['another IP address', withNames('10.0.0.2', ip(10, 0, 0, 1)), `${wrongName}10.0.0.1, not 10.0.0.2`],
  ['an IP address as a DNS name', withNames('10.0.0.1', dns('10.0.0.1')), 'x509: cannot validate certificate for 10.0.0.1'],
  ['a permitted domain', limited(constraint('permitted', dns('example.svc')), ip(10, 0, 0, 1)), ''],
  ['a domain that is only a suffix', limited(constraint('permitted', dns('ample.svc'))), constrained],
  ['a domain that permits only subdomains', limited(constraint('permitted', dns(`.${host}`))), constrained],
  ['an excluded domain', limited(constraint('excluded', dns('.svc'))), constrained],
  ['another excluded domain', limited(constraint('excluded', dns('other.svc'))), ''],
  ['a wildcard that covers an excluded name', limited(constraint('excluded', dns('a.test')), dns('*.test')), constrained],
  ['a permitted network', limited(constraint('permitted', tenNetwork), ip(10, 1, 2, 3)), ''],
  ['an address outside the permitted network', limited(constraint('permitted', tenNetwork), ip(11, 1, 2, 3)), constrained],
  ['a permitted email domain', limited(constraint('permitted', email('a.test')), email('me@a.test')), ''],
  ['another mailbox', limited(constraint('permitted', email('you@a.test')), email('me@a.test')), constrained],
  ['a permitted URI', limited(constraint('permitted', uri('a.test')), uri('spiffe://a.test/x')), ''],
  ['a URI in another domain', limited(constraint('permitted', uri('a.test')), uri('spiffe://b.test/x')), constrained],
  ['a critical constraint on directory names', limited(constraint('permitted', explicit(4, sequence()))), 'x509: unhandled critical extension'],
]
