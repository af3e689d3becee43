import type { Ingress, IngressClass } from '../../../api/types/networking-v1.js'
import { ingressClassAnnotation } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin } from '../admission.js'
import { newestDefault } from '../../../api/newest.js'
import { type AdmissionDeps, on } from '../plugin.js'

/** Sets the default IngressClass on an Ingress that has neither spec.ingressClassName nor the legacy annotation. */
export function defaultIngressClass({ access }: AdmissionDeps): AdmissionPlugin {
  const classes = access.lister<IngressClass>(resources.ingressClasses)
  return {
    name: 'DefaultIngressClass',
    handles: on(['CREATE'], 'ingresses.networking.k8s.io'),
    mutate({ object }) {
      const ingress = object as unknown as Ingress
      const named = ingress.spec?.ingressClassName ?? ingress.metadata.annotations?.[ingressClassAnnotation]
      if (named !== undefined) return
      const found = newestDefault(classes.list(), ['ingressclass.kubernetes.io/is-default-class'])
      if (found?.metadata.name) ingress.spec = { ...ingress.spec, ingressClassName: found.metadata.name }
    },
  }
}
