import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { builtinResources } from '../registry.js'
import { documentV2 } from './documents.js'

interface Parameter {
  readonly name: string
}
interface Operation {
  readonly operationId: string
  readonly consumes?: readonly string[]
  readonly produces: readonly string[]
  readonly parameters?: readonly Parameter[]
  readonly responses: Readonly<Record<string, { readonly schema?: { readonly $ref?: string } }>>
  readonly 'x-kubernetes-action'?: string
  readonly 'x-kubernetes-group-version-kind'?: object
}
type PathItem = Readonly<Record<string, Operation>> & { readonly parameters?: readonly Parameter[] }

const paths = documentV2(
  builtinResources().map((info) => ({ info })),
  'v1',
).paths as Readonly<Record<string, PathItem>>

describe('operations of built-in resources', () => {
  it('include connect operations with their options and every proxied method', () => {
    const exec = paths['/api/v1/namespaces/{namespace}/pods/{name}/exec']
    expect(Object.keys(exec ?? {})).toEqual(['get', 'post', 'parameters'])
    expect(exec?.parameters?.map(({ name }) => name)).toEqual([
      'command',
      'container',
      'name',
      'namespace',
      'stderr',
      'stdin',
      'stdout',
      'tty',
    ])
    expect(paths['/api/v1/nodes/{name}/proxy/{path}']?.head?.operationId).toBe('connectCoreV1HeadNodeProxyWithPath')
  })

  it('return the object from a delete only if the server does', () => {
    const answer = (path: string) => paths[path]?.delete?.responses['200']?.schema?.$ref
    expect(answer('/api/v1/namespaces/{namespace}/services/{name}')).toMatch(/core\.v1\.Service$/)
    expect(answer('/api/v1/namespaces/{namespace}/configmaps/{name}')).toMatch(/meta\.v1\.Status$/)
  })
})

const facts = new URL('../testdata/operations.json', import.meta.url)
describe('equal those of the real API server', () => {
  type Facts = Readonly<Record<string, Readonly<Record<string, object>> & { readonly parameters?: readonly string[] }>>
  const named = (parameters: readonly Parameter[] = []) => parameters.map(({ name }) => name).sort()

  it('in paths, names, media types, parameters and responses', () => {
    const wanted = Object.entries(JSON.parse(readFileSync(facts, 'utf8')) as Facts)
    expect(Object.keys(paths).sort()).toEqual(wanted.map(([path]) => path).sort())
    for (const [path, { parameters, ...operations }] of wanted) {
      const { parameters: common, ...ours } = paths[path] as PathItem
      expect(named(common), path).toEqual(parameters)
      const published = Object.entries(ours as Readonly<Record<string, Operation>>).map(([method, operation]) => [
        method,
        {
          action: operation['x-kubernetes-action'],
          consumes: operation.consumes,
          gvk: operation['x-kubernetes-group-version-kind'],
          operationId: operation.operationId,
          parameters: named(operation.parameters),
          produces: operation.produces,
          responses: Object.fromEntries(
            Object.entries(operation.responses).map(([code, { schema }]) => [code, schema?.$ref?.replace('#/definitions/', '') ?? '']),
          ),
        },
      ])
      expect(Object.fromEntries(published), path).toEqual(operations)
    }
  })
})
