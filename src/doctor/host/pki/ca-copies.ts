/** Finds copies of a CA that are unusable or differ from the cluster's CA, in files and in kubeconfigs. */
import type { X509Certificate } from 'node:crypto'
import { sh } from '../../../base/shell-word.js'
import { backUpIfPresent } from '../../checks/scripts.js'
import { type CaFiles, fileOf, type HostPki } from './inventory.js'
import type { Kubeconfig } from './kubeconfigs.js'
import { chainsTo, type Pem, summaryOf, whyUnusable } from './pem-files.js'
import { fileText, type Problem, usersOf } from './problem.js'
import { copyFiles, setCluster } from './repairs.js'
import { type CaName, pkiDirectory } from './roles.js'
import { containsCa, nodesText, type Survey } from './survey.js'

export function caProblems(survey: Survey, node: HostPki): Problem[] {
  return [
    ...node.cas.flatMap((files) => [...certificateProblems(survey, node, files), ...keyProblems(survey, node, files)]),
    ...node.kubeconfigs.flatMap((kubeconfig) => embeddedProblems(survey, node, kubeconfig)),
  ]
}

const filesOf = ({ cas }: HostPki, name: CaName): CaFiles | undefined => cas.find((each) => each.name === name)

function certificateProblems(survey: Survey, node: HostPki, { name, certificate, readers }: CaFiles): Problem[] {
  const ca = survey.cas[name]
  if (ca && containsCa(certificate, ca)) return []
  const holders = survey.nodes.filter((each) => ca && each.cas.some((files) => files.name === name && containsCa(files.certificate, ca)))
  const embedded = name === 'ca' ? node.kubeconfigs.find((each) => ca && each.ca?.field && containsCa(each.ca, ca)) : undefined
  const source = holders[0] ? `the copy on ${nodesText(holders)}` : `the CA in ${embedded ? fileText(node, embedded) : 'the kubeconfigs'}`
  const { view } = node.host
  const extract = ({ path }: Kubeconfig) =>
    view.command(
      backUpIfPresent(view.shown(certificate.path)) +
        sh` && awk '/certificate-authority-data:/ { print $2; exit }' ${view.shown(path)} | base64 -d > ${view.shown(certificate.path)}`,
    )
  return [
    {
      file: certificate,
      defect: certificate.certificates[0] ? `is not the cluster's CA: it differs from ${source}` : whyUnusable(certificate, 'certificate'),
      evidence: comparison(certificate, ca),
      users: readers,
      remedy: `Restore the file from ${ca ? source : 'a backup'}.`,
      fix: holders[0] ? [copyFiles(holders[0], node, [`${name}.crt`])] : embedded && [extract(embedded)],
    },
  ]
}

function comparison({ certificates }: Pem, ca: X509Certificate | undefined): string[] {
  return [...certificates.slice(0, 1).map((each) => `found: ${summaryOf(each)}`), ...(ca ? [`expected: ${summaryOf(ca)}`] : [])]
}

/** Checks the key of a CA, which only the controller manager uses at run time. With an external CA, the key is not on the host. */
function keyProblems(survey: Survey, node: HostPki, { name, certificate, key }: CaFiles): Problem[] {
  const ca = survey.cas[name]
  const isUsed = fileOf(node.components['kube-controller-manager'], 'cluster-signing-key-file') === key.path
  const candidates = ca && containsCa(certificate, ca) ? certificate.certificates : [ca]
  const matches = (pem: Pem | undefined) => candidates.some((each) => each && pem?.keys[0]?.equals(each.publicKey))
  if (!ca || matches(key) || (key.text === undefined && !isUsed)) return []
  const holder = survey.nodes.find((each) => matches(filesOf(each, name)?.key))
  return [
    {
      file: key,
      defect: key.keys[0] ? `is not the key of the cluster's CA ${name}.crt` : whyUnusable(key, 'key'),
      evidence: [isUsed ? 'kube-controller-manager signs certificates with this key' : 'the key is needed to renew certificates'],
      users: isUsed ? ['kube-controller-manager'] : [],
      remedy: `Restore the file from ${holder?.host.node ?? 'a backup or another control plane node'}.`,
      fix: holder && [copyFiles(holder, node, [`${name}.key`])],
    },
  ]
}

function embeddedProblems({ nodes, cas }: Survey, node: HostPki, kubeconfig: Kubeconfig): Problem[] {
  const { ca: copy, role } = kubeconfig
  const file = `${pkiDirectory}/ca.crt`
  if (!copy || copy.path === file || (cas.ca && containsCa(copy, cas.ca))) return []
  // A cluster may use a separate CA for serving.
  const servers = nodes.flatMap(({ credentials }) => credentials.filter((each) => each.role.name === 'apiserver'))
  if (servers.length > 0 && servers.every(({ certificate }) => chainsTo(certificate.certificates, copy.certificates))) return []
  const shown = node.host.view.shown(file)
  return [
    {
      file: copy,
      defect: copy.certificates[0]
        ? "is not the cluster's CA, so the API server's certificate is rejected"
        : whyUnusable(copy, 'certificate'),
      evidence: [...comparison(copy, cas.ca), ...(copy.field ? [] : [`${fileText(node, kubeconfig)} names this file`])],
      users: usersOf(role),
      remedy: `Embed ${shown} in the kubeconfig.`,
      fix: [setCluster(node, kubeconfig, sh`--certificate-authority ${shown} --embed-certs`)],
    },
  ]
}
