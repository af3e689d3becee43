import type { CertificateSigningRequest, ClusterTrustBundle } from '../../../api/types/certificates-v1.js'
import type { Attributes, Authorizer, Decision } from '../../authz/authorizer.js'
import { sameJson } from '../../../api/same-json.js'
import { readRequest } from '../../../pki/signing-requests.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden } from '../plugin.js'

const resource = 'certificatesigningrequests.certificates.k8s.io'
const sub = (name: string) => `certificatesigningrequests/${name}.certificates.k8s.io`

/** Requires the `approve` permission for the CSR's signer, in addition to write access to /approval. */
export function certificateApproval({ authorizer }: AdmissionDeps): AdmissionPlugin {
  return {
    name: 'CertificateApproval',
    handles: on(['UPDATE'], sub('approval')),
    validate: (request) => requireSigner(authorizer, 'approve', request, 'user not permitted to approve requests with signerName'),
  }
}

/** Issuing a certificate for a CertificateSigningRequest or a PodCertificateRequest needs the permission to sign for its signer. */
export function certificateSigning({ authorizer }: AdmissionDeps): AdmissionPlugin {
  const statusOf = (object: unknown) => (object as CertificateSigningRequest).status
  return {
    name: 'CertificateSigning',
    handles: on(['UPDATE'], sub('status'), 'podcertificaterequests/status.certificates.k8s.io'),
    validate(request) {
      if (sameJson(statusOf(request.object) ?? {}, statusOf(request.oldObject) ?? {})) return undefined
      return requireSigner(authorizer, 'sign', request, 'user not permitted to sign requests with signerName')
    },
  }
}

/** Publishing trust anchors under a signer's name needs the permission to attest for that signer. */
export function clusterTrustBundleAttest({ authorizer }: AdmissionDeps): AdmissionPlugin {
  // Owners and finalizers are left out, because the garbage collector must update them without the attest permission.
  const attested = (object: unknown) => {
    const { spec, metadata } = object as ClusterTrustBundle
    return [spec, metadata.labels, metadata.annotations]
  }
  return {
    name: 'ClusterTrustBundleAttest',
    handles: on(['CREATE', 'UPDATE'], 'clustertrustbundles.certificates.k8s.io'),
    validate(request) {
      const { object, oldObject } = request
      if (!(object as unknown as ClusterTrustBundle).spec.signerName) return undefined
      if (oldObject && sameJson(attested(object), attested(oldObject))) return undefined
      return requireSigner(authorizer, 'attest', request, 'user not permitted to attest for signerName')
    },
  }
}

/** Rejects CSRs that ask the kube-apiserver-client signer for the group system:masters. */
export function certificateSubjectRestriction(): AdmissionPlugin {
  const signer = 'kubernetes.io/kube-apiserver-client'
  return {
    name: 'CertificateSubjectRestriction',
    handles: on(['CREATE'], resource),
    validate(request) {
      const { spec } = request.object as unknown as CertificateSigningRequest
      if (spec.signerName !== signer) return
      // Validation has already parsed the CSR, so parsing cannot fail here.
      if (readRequest(atob(spec.request)).organizations.includes('system:masters'))
        throw admissionForbidden(request, `use of ${signer} signer with system:masters group is not allowed`)
    },
  }
}

function requireSigner(authorizer: Authorizer, verb: string, request: AdmissionRequest, why: string): void | Promise<void> {
  const { spec } = (request.oldObject ?? request.object) as unknown as CertificateSigningRequest
  const signer = spec.signerName
  const check = (decision: Decision, then: () => void | Promise<void>) => (decision.outcome === 'allow' ? undefined : then())
  const ask = (name: string) => authorizer.authorize(aboutSigner(request.user, verb, name))
  const after = (decision: Decision | Promise<Decision>, then: () => void | Promise<void>): void | Promise<void> =>
    decision instanceof Promise ? decision.then((settled) => check(settled, then)) : check(decision, then)
  // The permission can name the signer or its whole domain.
  const domain = `${signer.slice(0, signer.indexOf('/'))}/*`
  return after(ask(signer), () =>
    after(ask(domain), () => {
      throw admissionForbidden(request, `${why} "${signer}"`)
    }),
  )
}

function aboutSigner(user: UserInfo, verb: string, name: string): Attributes {
  return { user, verb, resource: { group: 'certificates.k8s.io', version: '*', resource: 'signers', subresource: '', namespace: '', name } }
}
