import type { Service, ServicePort } from '../../../api/types/core-v1.js'
import { guard, jsonPatch } from '../../kubectl.js'
import { subjectOf } from '../../subject.js'

/** Returns the command that sets fields in some ports of a Service. It fails if one of those ports has moved in the list. */
export function servicePortPatch(service: Service, ports: readonly ServicePort[], fields: Partial<ServicePort>): string {
  const operations = ports.flatMap((port) => {
    const path = `/spec/ports/${service.spec?.ports?.indexOf(port)}`
    return [
      ...guard(path, { port: port.port, protocol: port.protocol }),
      ...Object.entries(fields).map(([field, value]) => ({ op: 'add' as const, path: `${path}/${field}`, value })),
    ]
  })
  return jsonPatch(subjectOf('Service', service), ...operations)
}
