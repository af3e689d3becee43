import type { KubeObject } from '../../../api/object.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { PodCertificateRequest } from '../../../api/types/certificates-v1.js'
import type { Node, Pod, ServiceAccount } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden } from '../plugin.js'

/** Rejects a node's PodCertificateRequest unless it describes a pod on that node that mounts a certificate of the signer. */
export async function checkPodCertificateRequest(
  { access, authorizer }: Pick<AdmissionDeps, 'access' | 'authorizer'>,
  node: string,
  request: AdmissionRequest,
): Promise<void> {
  const { namespace, user, operation } = request
  if (operation !== 'CREATE') throw admissionForbidden(request, `unexpected operation ${operation}`)
  const { spec } = request.object as unknown as PodCertificateRequest
  if (spec?.nodeName !== node)
    throw admissionForbidden(request, `spec.nodeName is "${spec?.nodeName}", which is not the requesting node "${node}"`)
  const existing = <T extends KubeObject>(kind: string, object: T | undefined, name: string, uid: string): T => {
    if (object?.metadata.uid !== uid || !object) throw admissionForbidden(request, `${kind} "${name}" with UID "${uid}" does not exist`)
    return object
  }
  const { podName, serviceAccountName, signerName } = spec
  existing('node', access.lister<Node>(resources.nodes).get(node), node, spec.nodeUID)
  const pod = existing('pod', access.lister<Pod>(resources.pods).get(`${namespace}/${podName}`), podName, spec.podUID)
  if (pod.spec?.nodeName !== node) throw admissionForbidden(request, `pod "${namespace}/${podName}" is not running on node "${node}"`)
  if (isMirrorPod(pod)) {
    throw admissionForbidden(request, `pod "${namespace}/${podName}" is a mirror pod`)
  }
  if (pod.spec.serviceAccountName !== serviceAccountName) {
    throw admissionForbidden(request, `pod "${namespace}/${podName}" does not use service account "${serviceAccountName}"`)
  }
  const account = access.lister<ServiceAccount>(resources.serviceAccounts).get(`${namespace}/${serviceAccountName}`)
  existing('service account', account, serviceAccountName, spec.serviceAccountUID)

  const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? [])
  if (sources.some(({ podCertificate }) => podCertificate?.signerName === signerName)) return
  const { group, version } = request.resource
  const resource = {
    group,
    version,
    resource: (signerName ?? '').replaceAll('/', ':'),
    subresource: '',
    namespace,
    name: serviceAccountName,
  }
  const { outcome } = await authorizer.authorize({ user, verb: 'request-serviceaccounts-podcertificate-signer', resource })
  if (outcome !== 'allow') {
    throw admissionForbidden(
      request,
      `pod "${namespace}/${podName}" does not mount a podCertificate projected volume for signer "${signerName}"`,
    )
  }
}
