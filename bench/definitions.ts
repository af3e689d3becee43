/** CRDs like those of real operators, with about 20 KB of schema and a few validation rules. */
import type { CustomResourceDefinition, JSONSchemaProps } from '../src/api/types/apiextensions-v1.js'

export const group = 'bench.example.com'

export function definition(i: number): string {
  const plural = `things${i}`
  const names = { plural, singular: `thing${i}`, kind: `Thing${i}`, listKind: `Thing${i}List` }
  const whole: CustomResourceDefinition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names,
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', properties: { spec: specSchema(i), status: conditions } } },
          subresources: { status: {} },
        },
      ],
    },
  }
  return JSON.stringify(whole)
}

/** Returns a custom resource that passes its CRD's validation rules. */
export function thing(kind: number, i: number): string {
  const listeners = Array.from({ length: 4 }, (_, k) => ({ name: `l${k}`, port: 8000 + k }))
  return JSON.stringify({
    apiVersion: `${group}/v1`,
    kind: `Thing${kind}`,
    metadata: { name: `thing-${i}` },
    spec: { replicas: 2, maxReplicas: 5, hostname: `thing-${i}.example.com`, listeners, part0: { mode: 'Fast', interval: '30s' } },
  })
}

const text = (of: string, i: number) =>
  `${of} says how thing ${i} is to be run. When it is left out the controller chooses what has proven good for most; a change takes effect with the next reconciliation.`

function specSchema(i: number): JSONSchemaProps {
  const part = (k: number): JSONSchemaProps => ({
    type: 'object',
    description: text(`Part ${k}`, i),
    properties: {
      mode: { type: 'string', enum: ['Fast', 'Safe'], default: 'Safe', description: text('Mode', i) },
      interval: { type: 'string', pattern: '^([0-9]+(ms|s|m|h))+$', description: text('Interval', i) },
      labels: { type: 'object', additionalProperties: { type: 'string' }, description: text('Labels', i) },
      secretRef: {
        type: 'object',
        description: text('SecretRef', i),
        properties: { name: { type: 'string', maxLength: 253 }, key: { type: 'string' } },
        required: ['name'],
      },
    },
  })
  return {
    type: 'object',
    description: text('Spec', i),
    required: ['replicas'],
    properties: {
      replicas: { type: 'integer', minimum: 0 },
      maxReplicas: { type: 'integer' },
      hostname: { type: 'string', maxLength: 253 },
      listeners: {
        type: 'array',
        maxItems: 16,
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['name'],
        items: {
          type: 'object',
          required: ['name'],
          properties: { name: { type: 'string', maxLength: 63 }, port: { type: 'integer' } },
          'x-kubernetes-validations': [{ rule: 'self.port > 0 && self.port < 65536', message: 'port must be between 1 and 65535' }],
        },
        'x-kubernetes-validations': [{ rule: 'self.all(a, self.exists_one(b, b.port == a.port))', message: 'ports must differ' }],
      },
      ...Object.fromEntries(Array.from({ length: 18 }, (_, k) => [`part${k}`, part(k)])),
    },
    'x-kubernetes-validations': [
      { rule: '!has(self.maxReplicas) || self.replicas <= self.maxReplicas', message: 'replicas must not be more than maxReplicas' },
      { rule: "!has(self.hostname) || self.hostname.contains('.')", message: 'hostname must have a domain' },
    ],
  }
}

const conditions: JSONSchemaProps = {
  type: 'object',
  properties: {
    conditions: {
      type: 'array',
      items: {
        type: 'object',
        required: ['type', 'status'],
        properties: { type: { type: 'string' }, status: { type: 'string' }, reason: { type: 'string' }, message: { type: 'string' } },
      },
    },
  },
}
