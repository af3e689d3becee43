import { describe, expect, it } from 'vitest'
import { DecodeError } from './codec/decode.js'
import type { JsonValue } from './object.js'
import { parseApiVersion } from './object.js'
import { builtinKind, builtinResource, builtinResources } from './registry.js'
import { kindCodec } from './scheme.js'
import { currentObjects } from './testdata/encodings.js'

const codecOf = (apiVersion: string, kind: string) => {
  const codec = kindCodec({ ...parseApiVersion(apiVersion), kind })
  if (!codec) throw new Error(`no codec for ${apiVersion} ${kind}`)
  return codec
}
const pod = codecOf('v1', 'Pod')

describe('decode', () => {
  it('prints what Go prints for an empty object', () => {
    expect(pod.decode({ kind: 'Pod', apiVersion: 'v1', spec: { containers: null } })).toEqual({
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: {},
      spec: { containers: null },
      status: {},
    })
  })

  it('decodes null bytes as empty', () => {
    const codec = kindCodec({ group: '', version: 'v1', kind: 'Secret' })
    expect(codec?.decode({ metadata: {}, data: { a: null } })).toMatchObject({ data: { a: '' } })
  })

  it('stores an empty list as null unless it is omitted', () => {
    const stored = (rules: JsonValue) => {
      const role = codecOf('rbac.authorization.k8s.io/v1', 'Role')
      const object = role.decode({ metadata: {}, rules })
      role.toStored?.(object)
      return object['rules']
    }
    expect(stored([])).toBeNull()
    expect(stored([{ verbs: [], resources: [] }, { verbs: ['get'] }])).toEqual([{ verbs: null }, { verbs: ['get'] }])
    expect(codecOf('v1', 'ConfigMap').toStored).toBeUndefined()
  })

  it('drops members that omitempty drops, and keeps zero where it is a pointer', () => {
    const object = pod.decode({
      metadata: { name: 'a', labels: {} },
      spec: { containers: [{ name: 'c', image: '', args: [], securityContext: { runAsUser: 0 } }], nodeName: '' },
    }) as unknown as Record<string, unknown>
    expect(object.spec).toEqual({ containers: [{ name: 'c', resources: {}, securityContext: { runAsUser: 0 } }] })
    expect(object.metadata).toEqual({ name: 'a' })
  })

  it('treats an undefined field as absent', () => {
    const labels = undefined as unknown as JsonValue
    expect(pod.decode({ metadata: { name: 'a', labels }, spec: { containers: [] } }).metadata).toEqual({ name: 'a' })
  })

  it('reports the path of a field with the wrong type', () => {
    expect(() => pod.decode({ spec: { containers: [{ name: 'c', image: 5 }] } })).toThrow(DecodeError)
    expect(() => pod.decode({ spec: { containers: [{ name: 'c', image: 5 }] } })).toThrow(
      /number into Go struct field Container\.spec\.containers\.image of type string/,
    )
    expect(() => pod.decode([])).toThrow(/array/)
  })

  it('reports unknown members by path and drops them', () => {
    const unknown: string[] = []
    const object = pod.decode({ spec: { containers: [{ name: 'c', nmae: 'x' }], other: 1 } } as JsonValue, (path) => unknown.push(path))
    expect(unknown).toEqual(['spec.containers[0].nmae', 'spec.other'])
    expect(JSON.stringify(object)).not.toContain('nmae')
  })

  it('spells quantities and times canonically', () => {
    const object = pod.decode({
      metadata: { creationTimestamp: '2026-01-02T03:04:05.678+01:00' },
      spec: { containers: [{ name: 'c', resources: { requests: { cpu: 0.5, memory: '1024Mi' } } }] },
    })
    expect(object.metadata.creationTimestamp).toBe('2026-01-02T02:04:05Z')
    expect(JSON.stringify(object)).toContain('{"cpu":"500m","memory":"1Gi"}')
    expect(() => pod.decode({ metadata: { creationTimestamp: 'yesterday' } })).toThrow(/parsing time/)
    expect(() => pod.decode({ spec: { containers: [{ name: 'c', resources: { limits: { cpu: 'lots' } } }] } })).toThrow(
      /quantities must match/,
    )
  })

  it('cannot be made to change a prototype', () => {
    const object = codecOf('v1', 'ConfigMap').decode(
      JSON.parse('{"data":{"__proto__":"x"},"__proto__":{"polluted":1}}') as JsonValue,
    ) as unknown as { data: object }
    expect(Object.keys(object.data)).toEqual(['__proto__'])
    expect(({} as Record<string, unknown>).polluted).toBeUndefined()
  })
})

describe('defaults', () => {
  it('fill in a pod as the API reference says', () => {
    const object = pod.decode({
      spec: { containers: [{ name: 'c', image: 'nginx', ports: [{ containerPort: 80 }], resources: { limits: { cpu: '1' } } }] },
    })
    pod.applyDefaults(object)
    expect(object.spec).toMatchObject({
      restartPolicy: 'Always',
      dnsPolicy: 'ClusterFirst',
      terminationGracePeriodSeconds: 30,
      schedulerName: 'default-scheduler',
      containers: [
        {
          imagePullPolicy: 'Always',
          ports: [{ protocol: 'TCP' }],
          resources: { requests: { cpu: '1' } },
          terminationMessagePath: '/dev/termination-log',
        },
      ],
    })
  })
})

describe('built-in resources', () => {
  it('are found by resource and by kind', () => {
    expect(builtinResource({ group: 'apps', version: 'v1', resource: 'deployments' })).toMatchObject({
      kind: 'Deployment',
      namespaced: true,
      shortNames: ['deploy'],
    })
    expect(builtinResource({ group: 'apps', version: 'v1', resource: 'deployments' })?.subresources.get('scale')?.kind).toEqual({
      group: 'autoscaling',
      version: 'v1',
      kind: 'Scale',
    })
    expect(builtinKind({ group: '', version: 'v1', kind: 'Node' })).toMatchObject({ resource: 'nodes', namespaced: false })
  })
  it('all have a codec', () => {
    for (const info of builtinResources()) expect(kindCodec(info), `${info.group}/${info.version} ${info.kind}`).toBeDefined()
  })
})

describe('objects that the real API server printed', () => {
  it.each(currentObjects)('%s is its own canonical form', (_, { json }) => {
    const value = JSON.parse(json) as { apiVersion: string; kind: string } & JsonValue
    const codec = kindCodec({ ...parseApiVersion(value.apiVersion), kind: value.kind })
    // Versions that are no longer served have fixtures too.
    if (!codec) return expect(builtinKind({ ...parseApiVersion(value.apiVersion), kind: value.kind })).toBeUndefined()
    const unknown: string[] = []
    expect(codec.decode(value, (path) => unknown.push(path))).toEqual(value)
    expect(unknown).toEqual([])
  })
})
