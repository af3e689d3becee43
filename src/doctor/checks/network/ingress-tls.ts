import { keyOf } from '../../../api/object.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { subjectOf } from '../../objects/subject.js'
import { grouped } from '../../objects/workloads.js'
import { isAnnotated } from './ingress-routes.js'

/** A certificate can take this long to be issued. */
const issuedMs = 5 * 60_000
/** With these annotations, a cloud load balancer takes its certificate from the cloud. */
const cloudCertificate = /^alb\.ingress\.kubernetes\.io\/|pre-shared-cert$|managed-certificates$|appgw-ssl-certificate$/
/** With these annotations, cert-manager creates the Secret. */
const issuer = /^(cert-manager\.io\/(cluster-)?issuer|kubernetes\.io\/tls-acme)$/

/** Finds Ingresses whose TLS Secret is missing. The controller then serves its default certificate, and browsers show a warning. */
export const ingressTls: Check = {
  id: 'ingress-tls',
  area: 'network',
  title: 'Ingresses whose TLS Secret does not exist',
  explanation: {
    reads: 'Ingresses and the names of Secrets.',
    manually: 'Check that each secretName under tls exists in the same namespace.',
    commands: ['kubectl describe ingress NAME -n NAMESPACE', 'kubectl get secrets -n NAMESPACE'],
  },
  async run(cluster) {
    const uses = cluster.ingresses
      .filter((each) => !each.metadata.deletionTimestamp && !isAnnotated(each, cloudCertificate) && ageMs(cluster.nowMs, each) > issuedMs)
      .flatMap((ingress) => (ingress.spec?.tls ?? []).flatMap(({ secretName }) => (secretName ? [{ ingress, secret: secretName }] : [])))
    if (uses.length === 0) return []
    const secrets = await cluster.names(resources.secrets)
    return grouped(uses, ({ ingress, secret }) => `${ingress.metadata.namespace}/${secret}`).flatMap((group): Finding | [] => {
      const [{ ingress, secret }] = group
      const { namespace = '' } = ingress.metadata
      if (secrets.has(`${namespace}/${secret}`)) return []
      const isIssued = isAnnotated(ingress, issuer)
      const names = [...new Set(group.map((each) => keyOf(each.ingress)))]
      return {
        cause: `TLS Secret ${namespace}/${secret} of Ingress ${names.join(', ')} does not exist`,
        about: group.map((each) => subjectOf('Ingress', each.ingress)),
        because: [{ kind: 'Secret', namespace, name: secret }],
        evidence: [isIssued ? 'cert-manager has not issued the certificate' : `no Secret ${secret} in namespace ${namespace}`],
        remedy: isIssued ? 'Check the status of the cert-manager resources.' : 'Create the Secret from your certificate and key files.',
        commands: [
          isIssued
            ? sh`kubectl describe certificates.cert-manager.io,certificaterequests.cert-manager.io,orders.acme.cert-manager.io,challenges.acme.cert-manager.io -n ${namespace}`
            : sh`kubectl create secret tls ${secret} -n ${namespace} --cert=tls.crt --key=tls.key`,
        ],
        ...(!isIssued && cluster.pods.some(hasDefaultCertificate) ? { isRisk: true } : {}),
      }
    })
  },
}

/** Returns whether the pod is an ingress-nginx with a certificate for missing ones. That is often a valid wildcard. */
const hasDefaultCertificate = ({ spec }: Pod): boolean =>
  spec?.containers.some(({ args }) => args?.some((arg) => arg.startsWith('--default-ssl-certificate'))) ?? false
