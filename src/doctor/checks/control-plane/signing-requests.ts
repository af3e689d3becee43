import type { CertificateSigningRequest } from '../../../api/types/certificates-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import { signerSubject, subjectOf } from '../../subject.js'
import { grouped } from '../../workloads.js'

/** The effect of a missing kubelet certificate, by signer. CSRs for other signers are not checked. */
const consequences: Readonly<Record<string, string>> = {
  'kubernetes.io/kubelet-serving': 'without a serving certificate, kubectl logs, exec and top fail for pods on the node',
  'kubernetes.io/kube-apiserver-client-kubelet':
    'without a client certificate, a node cannot join, or loses access when its current certificate expires',
}
/** A running approver responds within seconds. */
const usualMs = 300_000
const evidenceMax = 4

export const signingRequests: Check = {
  id: 'signing-requests',
  area: 'control-plane',
  title: 'kubelet certificate signing requests that are not approved or not signed',
  explanation: {
    reads: 'CertificateSigningRequests.',
    manually: 'Look for requests from kubelets that are Pending, or Approved but not Issued.',
    commands: ['kubectl get csr'],
  },
  async run(cluster) {
    const requests = (await cluster.list(resources.certificateSigningRequests)).filter(({ spec }) => spec.signerName in consequences)
    const createdMs = ({ metadata }: CertificateSigningRequest) => Date.parse(metadata.creationTimestamp ?? '')
    const isAnswered = (request: CertificateSigningRequest) =>
      requests.some((other) => other.status?.certificate && keyOf(other) === keyOf(request) && createdMs(other) >= createdMs(request))
    const waiting = requests.filter((request) => {
      const isRefused = request.status?.conditions?.some(({ type }) => type === 'Denied' || type === 'Failed')
      return !isRefused && !isAnswered(request) && cluster.nowMs - createdMs(request) > usualMs
    })
    return grouped(waiting, (request) => `${request.spec.signerName} ${isApproved(request)}`).map(findingOf)
  },
}

const keyOf = ({ spec }: CertificateSigningRequest) => `${spec.signerName} ${spec.username}`
export const isApproved = ({ status }: CertificateSigningRequest): boolean =>
  status?.conditions?.some(({ type }) => type === 'Approved') ?? false

function findingOf(group: readonly [CertificateSigningRequest, ...CertificateSigningRequest[]]): Finding {
  const [first] = group
  const { signerName } = first.spec
  const who = [...new Set(group.map(({ spec }) => spec.username ?? ''))]
  const approved = isApproved(first)
  return {
    cause: `${who.length === 1 ? `${who[0]} is` : `${who.length} kubelets (${who[0]} ...) are`} waiting for a certificate request to be ${approved ? 'signed' : 'approved'}: ${consequences[signerName]}`,
    about: group.map((request) => subjectOf('CertificateSigningRequest', request)),
    because: approved ? [{ kind: 'Lease', namespace: 'kube-system', name: 'kube-controller-manager' }, signerSubject] : [],
    evidence: group
      .slice(0, evidenceMax)
      .map(
        ({ metadata, spec }) =>
          `CertificateSigningRequest ${metadata.name} from ${spec.username}, created at ${metadata.creationTimestamp}`,
      ),
    remedy: approved
      ? 'Check that kube-controller-manager is running with --cluster-signing-cert-file, and read its log.'
      : 'If you trust the nodes, approve their requests.',
    commands: approved
      ? ['kubectl logs -n kube-system -l component=kube-controller-manager']
      : [
          sh`kubectl describe certificatesigningrequest.certificates.k8s.io ${group.map(({ metadata }) => metadata.name)}`,
          sh`kubectl certificate approve ${group.map(({ metadata }) => metadata.name)}`,
        ],
    confidence: 'likely',
  }
}
