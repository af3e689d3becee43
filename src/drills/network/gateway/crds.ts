/** The CRDs of the three kinds of the Gateway API that the drills use. */
import type { CustomResourceColumnDefinition, CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { ownLabel } from '../../shared-objects.js'
import { gatewayClassSchema, gatewaySchema } from './gateway-schema.js'
import { httpRouteSchema } from './http-route-schema.js'
import { type Kind, plurals } from './objects.js'
import * as s from './schema-parts.js'

interface KindParts {
  readonly scope: 'Cluster' | 'Namespaced'
  readonly shortNames: string[]
  readonly spec: s.Schema
  /** The types of the conditions that are Unknown until a controller sets them. */
  readonly pending: readonly string[]
  /** The JSONPath of each column of `kubectl get`. */
  readonly columns: Readonly<Record<string, string>>
}

const statusOf = (condition: string): string => `.status.conditions[?(@.type=="${condition}")].status`

const kinds: Readonly<Record<Kind, KindParts>> = {
  GatewayClass: {
    scope: 'Cluster',
    shortNames: ['gc'],
    spec: gatewayClassSchema,
    pending: ['Accepted'],
    columns: { Controller: '.spec.controllerName', Accepted: statusOf('Accepted') },
  },
  Gateway: {
    scope: 'Namespaced',
    shortNames: ['gtw'],
    spec: gatewaySchema,
    pending: ['Accepted', 'Programmed'],
    columns: { Class: '.spec.gatewayClassName', Address: '.status.addresses[*].value', Programmed: statusOf('Programmed') },
  },
  HTTPRoute: { scope: 'Namespaced', shortNames: [], spec: httpRouteSchema, pending: [], columns: { Hostnames: '.spec.hostnames' } },
}

/** Only controllers write the status, so its fields are not validated. */
function statusSchema(pending: readonly string[]): s.Schema {
  const status: s.Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
  const waiting = {
    status: 'Unknown',
    reason: 'Pending',
    message: 'No controller has set this.',
    lastTransitionTime: '1970-01-01T00:00:00Z',
  }
  return pending.length > 0 ? s.withDefault({ conditions: pending.map((type) => ({ type, ...waiting })) }, status) : status
}

export const crdNameOf = (kind: Kind): string => `${plurals[kind]}.${s.gatewayGroup}`

export function crdOf(kind: Kind): CustomResourceDefinition {
  const { scope, shortNames, spec, pending, columns } = kinds[kind]
  const additionalPrinterColumns: CustomResourceColumnDefinition[] = [
    ...Object.entries(columns).map(([name, jsonPath]) => ({ name, jsonPath, type: 'string' })),
    { name: 'Age', jsonPath: '.metadata.creationTimestamp', type: 'date' },
  ]
  const schema = { openAPIV3Schema: s.object({ spec, status: statusSchema(pending) }, 'spec') }
  return {
    metadata: {
      name: crdNameOf(kind),
      labels: { [ownLabel]: 'true' },
      annotations: { 'api-approved.kubernetes.io': 'unapproved, for practice only' },
    },
    spec: {
      group: s.gatewayGroup,
      scope,
      names: { kind, plural: plurals[kind], categories: ['gateway-api'], shortNames },
      versions: ['v1', 'v1beta1'].map((name) => ({
        name,
        served: true,
        storage: name === 'v1',
        schema,
        subresources: { status: {} },
        additionalPrinterColumns,
      })),
    },
  }
}
