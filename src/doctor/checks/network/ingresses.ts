import type { Ingress, IngressServiceBackend } from '../../../api/types/networking-v1.js'

/** Returns the Service backends of an Ingress, or none if it is being deleted. */
export function backendsOf({ metadata, spec }: Ingress): readonly IngressServiceBackend[] {
  if (metadata.deletionTimestamp) return []
  const paths = (spec?.rules ?? []).flatMap(({ http }) => http?.paths ?? [])
  const backends = [spec?.defaultBackend, ...paths.map(({ backend }) => backend)]
  // The AWS Load Balancer Controller uses this port name for backends that are actions instead of Services.
  return backends.flatMap((backend) => (backend?.service && backend.service.port?.name !== 'use-annotation' ? [backend.service] : []))
}

/** An address in the status proves that a controller serves the Ingress. */
export const isServed = ({ status }: Ingress): boolean => (status?.loadBalancer?.ingress ?? []).length > 0
