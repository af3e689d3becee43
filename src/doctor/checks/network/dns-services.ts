import { keyOf, type KubeObject } from '../../../api/object.js'
import type { Check } from '../../findings/check.js'
import { amended } from '../../findings/partly-checked.js'
import type { Subject } from '../../objects/subject.js'

/** Recognizes the DNS Service by kubeadm's name or label, which nearly every distribution has kept. */
export const isDnsService = (service: KubeObject): boolean =>
  keyOf(service) === 'kube-system/kube-dns' ||
  (service.metadata.namespace === 'kube-system' && service.metadata.labels?.['k8s-app'] === 'kube-dns')

/** Stands for the path from the DNS Service to the DNS pods. */
export const dnsWiringSubject: Subject = { kind: 'Wiring', namespace: 'kube-system', name: 'kube-dns' }

/** Returns the same check, with its findings about the DNS Service explained by those of the checks that know CoreDNS. */
export function explainedByDnsWiring(check: Check): Check {
  const isDns = ({ kind, namespace, name }: Subject) => kind === 'Service' && isDnsService({ metadata: { namespace, name } })
  return amended(check, ({ about, because = [] }) => (about.some(isDns) ? { because: [...because, dnsWiringSubject] } : {}))
}
