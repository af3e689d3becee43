/** Finds what is wrong with a certificate and its key, apart from the dates. */
import type { X509Certificate } from 'node:crypto'
import { nodeUserPrefix } from '../../../api/well-known.js'
import { readCertificateNames } from '../../../pki/certificate-names.js'
import { oids } from '../../../pki/certificates.js'
import { setFlag } from '../control-plane/edits.js'
import { editCommands, listFlag } from '../control-plane/instances.js'
import type { Credential, HostPki } from './inventory.js'
import { requiredNames } from './names.js'
import { chainsTo, coversName, summaryOf, whyUnusable } from './pem-files.js'
import { fileText, type Problem, usersOf } from './problem.js'
import { reissue } from './repairs.js'
import { type Identity, pkiDirectory } from './roles.js'
import { containsCa, copiesOn, listText, type Survey } from './survey.js'

const anyUsage = '2.5.29.37.0'

export function contentProblems(survey: Survey, node: HostPki, credential: Credential): Problem[] {
  const found = defectOf(survey, node, credential)
  if (!found) return credential.role.name === 'front-proxy-client' ? disallowedProxy(survey, node, credential) : []
  const { role, certificate, kubeconfig } = credential
  const fix = reissue(survey, node, credential)
  const evidence = [
    ...certificate.certificates.slice(0, 1).map(summaryOf),
    ...(kubeconfig && !found.file.field ? [`${fileText(node, kubeconfig)} names this file`] : []),
  ]
  const identity = kubeconfig ? ` for ${subjectText(kubeconfig.role.identity)}` : ''
  const where = fix ? '' : ` Do that where the key of ${role.ca}.crt is stored, and copy the result to ${node.host.node}.`
  return [{ ...found, evidence, users: usersOf(role), remedy: `Issue a new certificate and key${identity}.${where}`, fix }]
}

function defectOf(survey: Survey, node: HostPki, credential: Credential): Pick<Problem, 'file' | 'defect' | 'dependsOnFlags'> | undefined {
  const { certificate, key } = credential
  const [leaf] = certificate.certificates
  if (!leaf) return { file: certificate, defect: whyUnusable(certificate, 'certificate') }
  if (!key.keys[0]) return { file: key, defect: whyUnusable(key, 'key') }
  if (!key.keys[0].equals(leaf.publicKey))
    return {
      file: key,
      defect: `has a key that does not match the certificate in ${key.path === certificate.path ? 'that file' : fileText(node, certificate)}`,
    }
  const defect = wrongIssuer(survey, node, credential) ?? wrongUsage(leaf, credential) ?? wrongSubject(survey, node, credential, leaf)
  if (defect) return { file: certificate, defect }
  const missing = missingNames(survey, node, credential, leaf)
  return missing === undefined ? undefined : { file: certificate, defect: missing, dependsOnFlags: true }
}

function wrongIssuer({ nodes, cas }: Survey, node: HostPki, { role, certificate }: Credential): string | undefined {
  const ca = cas[role.ca]
  if (!ca) return undefined
  // While a CA is being replaced, its file also lists the other one.
  const trusted = nodes.flatMap((each) => copiesOn(each, role.ca)).filter((copy) => containsCa(copy, ca))
  if (trusted.some(({ certificates }) => chainsTo(certificate.certificates, certificates))) return undefined
  // A cluster may use a separate CA for serving, which its kubeconfigs then contain.
  const clients = nodes.flatMap(({ kubeconfigs }) => kubeconfigs.flatMap((each) => each.ca ?? []))
  const isAccepted = clients.length > 0 && clients.every(({ certificates }) => chainsTo(certificate.certificates, certificates))
  if (role.name === 'apiserver' && isAccepted) return undefined
  const [other] = Object.entries(cas).find(([, each]) => each && chainsTo(certificate.certificates, [each])) ?? []
  const expected = node.host.view.shown(`${pkiDirectory}/${role.ca}.crt`)
  return `is signed by ${other ? `${other}.crt` : 'an unknown CA'} instead of the CA that its peers trust, ${expected}`
}

/** Describes a missing extended key usage. A certificate without the extension is valid for every purpose. */
function wrongUsage({ keyUsage }: X509Certificate, { role }: Credential): string | undefined {
  const usages = keyUsage as readonly string[] | undefined
  const missing = usages && !usages.includes(anyUsage) ? role.usages.filter((usage) => !usages.includes(oids[usage])) : []
  return missing.length > 0 ? `lacks the extended key usage ${listText(missing.map((usage) => `${usage}Auth`))}` : undefined
}

function wrongSubject(
  { all }: Survey,
  node: HostPki,
  { role, kubeconfig, isCustom }: Credential,
  leaf: X509Certificate,
): string | undefined {
  const { commonName, organizations } = readCertificateNames(leaf)
  const actual = [...organizations.map((group) => `O=${group}`), `CN=${commonName}`].join(', ')
  // Accept any subject in a custom certificate, because an administrator may have bound roles to it.
  if (isCustom || organizations.includes('system:masters')) return undefined
  const isAdmin = organizations.includes('kubeadm:cluster-admins')
  if (role.name === 'apiserver-kubelet-client') {
    // The binding kubeadm:apiserver-kubelet-client grants access to the kubelet API to this user, which then needs no group.
    const isAuthorized = isAdmin || commonName === 'kube-apiserver-kubelet-client'
    return isAuthorized ? undefined : `has the subject ${actual}, but needs CN=kube-apiserver-kubelet-client to call the kubelets`
  }
  if (!kubeconfig || isAdmin) return undefined
  const { user, group } = kubeconfig.role.identity
  // Outside a local cluster, the doctor knows only the hostname, which may lack the domain or differ from a cloud provider's name.
  const isSameNode = () => commonName.startsWith(nodeUserPrefix) && (!node.isNameKnown || commonName.split('.')[0] === user.split('.')[0])
  const isRightUser = !role.component || commonName === user || (role.component === 'kubelet' && all.cluster === undefined && isSameNode())
  const isRight = isRightUser && (!group || organizations.includes(group))
  return isRight ? undefined : `has the subject ${actual}, but needs ${subjectText({ user, group })}`
}

const subjectText = ({ user, group }: Identity): string => `${group ? `O=${group}, ` : ''}CN=${user}`

function missingNames(survey: Survey, node: HostPki, { role }: Credential, leaf: X509Certificate): string | undefined {
  const missing = [...requiredNames(survey, node, role)].filter(([name]) => !coversName(leaf, name))
  const list = listText(missing.map(([name, purpose]) => `${name} (${purpose})`))
  return missing.length > 0 ? `has no subject alternative name (SAN) for ${list}` : undefined
}

/** Aggregated API servers reject a front proxy whose name is not allowed. If the name is the usual one, the flag is the mistake. */
function disallowedProxy(survey: Survey, node: HostPki, credential: Credential): Problem[] {
  const [flag, usual] = ['requestheader-allowed-names', credential.role.name]
  const apiServer = node.components['kube-apiserver']
  const [leaf] = credential.certificate.certificates
  const allowed = listFlag(apiServer, flag)
  const name = leaf ? readCertificateNames(leaf).commonName : ''
  if (!apiServer || allowed.length === 0 || allowed.includes(name)) return []
  const value = [...allowed, name].join(',')
  const edit = editCommands(apiServer, [setFlag(apiServer.text, flag, value)])
  return [
    {
      file: credential.certificate,
      defect: `has the subject CN=${name}, but --${flag} allows only ${allowed.join(',')}`,
      evidence: ['aggregated APIs, such as the metrics API, reject the requests that this API server forwards'],
      users: ['kube-apiserver'],
      ...(allowed.includes(usual)
        ? { remedy: `Issue a new certificate for CN=${usual}.`, fix: reissue(survey, node, credential) }
        : { remedy: `Set --${flag}=${value}.`, fix: edit.length > 0 ? edit : undefined }),
    },
  ]
}
