/** Reads Services and Endpoints from their descriptions and rows. */
import type { ServicePort } from '../../../../api/types/core-v1.js'
import type { Row } from '../text/table.js'
import { Fields, numberIn } from './fields.js'
import type { Shown } from './printed-object.js'

const withoutEndpoints = 'has no endpoints'

export function describedService(lines: readonly string[]): Shown {
  const fields = Fields.of(lines)
  const selector = fields.labels('Selector')
  const addresses = fields.value('LoadBalancer Ingress')?.split(', ')
  const endpoints = fields.all.filter(({ name }) => name === 'Endpoints')
  const isEmpty = endpoints.length > 0 && endpoints.every(({ value }) => value === '' || value === '<none>')
  return {
    spec: {
      type: fields.value('Type'),
      selector,
      clusterIP: fields.value('IP'),
      externalName: fields.value('External Name'),
      externalIPs: fields.value('External IPs')?.split(','),
      ports: Fields.of(lines, /^Port$/).all.flatMap(({ value, lines: details }) => portOf(value, Fields.of(details))),
    },
    status: { loadBalancer: { ingress: addresses?.map((hostname) => ({ hostname })) } },
    problem: selector && isEmpty ? withoutEndpoints : undefined,
  }
}

function portOf(text: string, details: Fields): ServicePort[] {
  const [, name, port, protocol] = /^(?:(\S+) +)?(\d+)\/(\w+)$/.exec(text) ?? []
  // Before v1.34, a description has no names of container ports, so a named target counts by the number in its endpoints.
  const target = details.value('TargetPort')
  const targetPort = numberIn(target, /^(\d+)(?:\/|$)/) ?? numberIn(details.value('Endpoints'), /:(\d+)(?:,|$)/) ?? target?.split('/')[0]
  const nodePort = numberIn(details.value('NodePort'), /\b(\d+)\//)
  if (!port) return []
  return [
    {
      name: name === '<unset>' ? undefined : name,
      port: Number(port),
      protocol: protocol as ServicePort['protocol'],
      targetPort,
      nodePort,
    },
  ]
}

export function listedService({ cells }: Row): Shown {
  const address = cells['EXTERNAL-IP']
  const ingress = address === '<pending>' ? [] : [{ hostname: address }]
  return { spec: { type: cells.TYPE }, status: { loadBalancer: { ingress } } }
}

/** The Endpoints that hold the lock of a leader have no Service, and never have an address. */
export function listedEndpoints({ name, cells }: Row): Shown {
  const isLock = /controller-manager|scheduler|provisioner|hostpath|leader|\.io-/.test(name)
  return { problem: cells.ENDPOINTS === '<none>' && !isLock ? withoutEndpoints : undefined }
}
