import { findCondition } from '../../../api/conditions.js'
import type { CertificateSigningRequest } from '../../../api/types/certificates-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { signerSubject, subjectOf } from '../../objects/subject.js'
import { grouped } from '../../objects/workloads.js'
import { controllerManagerLog } from './components.js'

/** The effect of a missing kubelet certificate, by signer. CSRs for other signers are not checked. */
const consequences: Readonly<Record<string, string>> = {
  'kubernetes.io/kubelet-serving': 'without a serving certificate, kubectl logs, exec and top fail',
  'kubernetes.io/kube-apiserver-client-kubelet': 'without a client certificate, a node cannot join or keep its access',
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
    const ageOf = (request: CertificateSigningRequest): number => ageMs(cluster.nowMs, request)
    const waiting = requests.filter((request) => {
      const isIssued = requests.some(
        (other) => other.status?.certificate && keyOf(other) === keyOf(request) && ageOf(other) <= ageOf(request),
      )
      return !isIssued && !findCondition(request, 'Denied') && !findCondition(request, 'Failed') && ageOf(request) > usualMs
    })
    return grouped(waiting, (request) => `${request.spec.signerName} ${isApproved(request)}`).map(findingOf)
  },
}

const keyOf = ({ spec }: CertificateSigningRequest) => `${spec.signerName} ${spec.username}`
export const isApproved = (request: CertificateSigningRequest): boolean => findCondition(request, 'Approved') !== undefined

function findingOf(group: readonly [CertificateSigningRequest, ...CertificateSigningRequest[]]): Finding {
  const [first] = group
  const names = group.map(({ metadata }) => metadata.name)
  const who = [...new Set(group.map(({ spec }) => spec.username ?? ''))]
  const approved = isApproved(first)
  return {
    cause: `${who.length === 1 ? `${who[0]} is` : `${who.length} kubelets (${who[0]} ...) are`} waiting for a certificate request to be ${approved ? 'signed' : 'approved'}: ${consequences[first.spec.signerName]}`,
    about: group.map((request) => subjectOf('CertificateSigningRequest', request)),
    because: approved ? [{ kind: 'Lease', namespace: 'kube-system', name: 'kube-controller-manager' }, signerSubject] : [],
    evidence: group
      .slice(0, evidenceMax)
      .map(({ metadata, spec }) => `CertificateSigningRequest ${metadata.name} from ${spec.username} at ${metadata.creationTimestamp}`),
    remedy: approved
      ? 'Check that kube-controller-manager is running with --cluster-signing-cert-file, and read its log.'
      : 'If you trust the nodes, approve their requests.',
    commands: approved
      ? [controllerManagerLog]
      : [sh`kubectl describe certificatesigningrequest.certificates.k8s.io ${names}`, sh`kubectl certificate approve ${names}`],
    confidence: 'likely',
    symptom: 'status',
  }
}
