import { gunzipSync, gzipSync } from 'node:zlib'
import protobuf from 'protobufjs'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { documentV3, documentV2, type Part, partsV3 } from '../api/openapi/documents.js'
import { prebuiltDocuments } from '../api/openapi/prebuilt.js'
import { encodeOpenApiV2 } from '../api/openapi/protobuf-v2.js'
import { builtinResources } from '../api/registry.js'
import { gitVersion } from '../api/version.js'
import { type TestApiServer, testApiServer } from '../client/testdata/api-server.js'
import type { Headers } from './handler.js'
import { RemoteApis } from './aggregation/remote-apis.js'
import { type Compression, OpenApi } from './openapi.js'

type Document = {
  paths: Record<string, Record<string, Record<string, unknown>>>
  components: { schemas: Record<string, Record<string, unknown>> }
}
const all = builtinResources().map((info) => ({ info }))
const partOf = (path: string) => partsV3(all).get(path) as Part
const ofGroup = (group: string, version: string) => all.filter(({ info }) => info.group === group && info.version === version)

describe('OpenAPI documents', () => {
  it('tell kubectl where fieldValidation and strategic merge are served', () => {
    const { paths } = documentV3(partOf('apis/apps/v1'), 'v1') as unknown as Document
    const patch = paths['/apis/apps/v1/namespaces/{namespace}/deployments/{name}']?.patch as unknown as {
      parameters: { name: string }[]
      requestBody: { content: object }
    }
    expect(patch.parameters.map(({ name }) => name)).toContain('fieldValidation')
    expect(Object.keys(patch.requestBody.content)).toContain('application/strategic-merge-patch+json')
    expect(patch).toMatchObject({
      operationId: 'patchAppsV1NamespacedDeployment',
      'x-kubernetes-group-version-kind': { group: 'apps', version: 'v1', kind: 'Deployment' },
    })
  })

  it('have merge keys and list types where patches need them, and every schema that is referred to', () => {
    const document = documentV3(partOf('api/v1'), 'v1') as unknown as Document
    const { schemas } = document.components
    expect(schemas['io.k8s.api.core.v1.PodSpec']?.properties).toMatchObject({
      containers: {
        'x-kubernetes-patch-merge-key': 'name',
        'x-kubernetes-patch-strategy': 'merge',
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['name'],
      },
    })
    const references = [...JSON.stringify(document).matchAll(/"#\/components\/schemas\/([^"]+)"/g)].map(([, id]) => id as string)
    expect(references.filter((id) => !(id in schemas))).toEqual([])
  })

  it('go over protobuf as gnostic reads them', () => {
    const bytes = encodeOpenApiV2(documentV2(ofGroup('apps', 'v1'), 'v1'))
    const { root } = protobuf.parse(`syntax = "proto3";
      message Document { string swagger = 1; Paths paths = 8; Definitions definitions = 9; }
      message Paths { repeated NamedPath path = 2; } message NamedPath { string name = 1; PathItem value = 2; }
      message PathItem { Operation patch = 8; } message Operation { string operation_id = 5; repeated ParametersItem parameters = 8; }
      message ParametersItem { Parameter parameter = 1; } message Parameter { NonBody non_body_parameter = 2; }
      message NonBody { Query query = 3; } message Query { string name = 4; string type = 6; }
      message Definitions { repeated NamedSchema additional_properties = 1; } message NamedSchema { string name = 1; Schema value = 2; }
      message Schema { TypeItem type = 22; Properties properties = 25; repeated NamedAny vendor_extension = 31; }
      message TypeItem { repeated string value = 1; } message Properties { repeated NamedSchema additional_properties = 1; }
      message NamedAny { string name = 1; Any value = 2; } message Any { string yaml = 2; }`)
    const type = root.lookupType('Document')
    const document = type.toObject(type.decode(bytes)) as {
      paths: { path: { name: string; value: { patch?: { operationId: string; parameters: unknown[] } } }[] }
      definitions: { additionalProperties: { name: string; value: { vendorExtension?: { name: string; value: { yaml: string } }[] } }[] }
    }
    const item = document.paths.path.find(({ name }) => name === '/apis/apps/v1/namespaces/{namespace}/deployments/{name}')
    expect(item?.value.patch?.operationId).toBe('patchAppsV1NamespacedDeployment')
    expect(JSON.stringify(item?.value.patch?.parameters)).toContain('fieldValidation')
    const deployment = document.definitions.additionalProperties.find(({ name }) => name === 'io.k8s.api.apps.v1.Deployment')
    expect(deployment?.value.vendorExtension?.[0]).toMatchObject({
      name: 'x-kubernetes-group-version-kind',
      value: { yaml: '[{"group":"apps","kind":"Deployment","version":"v1"}]\n' },
    })
  })
})

describe('/openapi', () => {
  let api: TestApiServer
  let openApi: OpenApi
  beforeEach(async () => {
    api = await testApiServer()
    openApi = new OpenApi({
      remotes: new RemoteApis(),
      resources: api.server.resources,
      gitVersion: 'v1',
      compression: { gzip: gzipSync, gunzip: gunzipSync },
    })
  })
  afterEach(() => api.stop())

  const get = (target: string, headers: Record<string, string> = {}) => {
    const [path = '', query = ''] = target.split('?')
    let answer: { status: number; headers: Headers; text: string; bytes: Uint8Array } | undefined
    const request = {
      method: 'GET',
      path,
      query: new URLSearchParams(query),
      credentials: { header: (name: string) => headers[name] },
      headerValues: () => [],
      body: () => Promise.resolve(new Uint8Array(0)),
      signal: new AbortController().signal,
    }
    const respond = (status: number, sent: Headers, chunks: readonly Uint8Array[]) => {
      const bytes = Buffer.concat(chunks)
      answer = { status, headers: sent, text: (sent['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes).toString(), bytes }
    }
    const served = openApi.serve(request, { respond, stream: () => expect.fail('a stream') })
    return served ? answer : undefined
  }

  it('version 3 has an index of hashed URLs that are immutable, and redirects a stale hash', () => {
    const { paths } = JSON.parse(get('/openapi/v3')?.text ?? '') as { paths: Record<string, { serverRelativeURL: string }> }
    const url = paths['apis/apps/v1']?.serverRelativeURL ?? ''
    expect(url).toMatch(/^\/openapi\/v3\/apis\/apps\/v1\?hash=[0-9A-F]{32}$/)
    const document = get(url, { 'accept-encoding': 'gzip' })
    expect(document).toMatchObject({ status: 200, headers: { 'cache-control': 'public, immutable', 'content-encoding': 'gzip' } })
    expect(get(url)?.text).toBe(document?.text)
    expect(get(url, { 'if-none-match': String(document?.headers.etag) })?.status).toBe(304)
    expect(get('/openapi/v3/apis/apps/v1?hash=0')).toMatchObject({ status: 301, headers: { location: url } })
    expect(get('/openapi/v3/apis/nothing/v1')).toBeUndefined()
  })

  it('version 3 is served as gnostic protobuf under both media type names', () => {
    const type = 'application/com.github.proto-openapi.spec.v3.v1.0+protobuf'
    const answer = get('/openapi/v3/apis/apps/v1', { accept: type.replace('.v1.0', '@v1.0') })
    expect(answer).toMatchObject({ status: 200, headers: { 'content-type': type } })
    const { root } = protobuf.parse(`syntax = "proto3";
      message Document { string openapi = 1; Paths paths = 4; Components components = 5; }
      message Paths { repeated NamedPath path = 1; } message NamedPath { string name = 1; PathItem value = 2; }
      message PathItem { Operation patch = 10; } message Operation { string operation_id = 5; Body request_body = 7; }
      message Body { Inner request_body = 1; } message Inner { Content content = 2; }
      message Content { repeated NamedMedia media = 1; } message NamedMedia { string name = 1; }
      message Components { Schemas schemas = 1; } message Schemas { repeated NamedSchema schema = 1; }
      message NamedSchema { string name = 1; SchemaOrReference value = 2; }
      message SchemaOrReference { Schema schema = 1; Reference reference = 2; } message Reference { string ref = 1; }
      message Schema { string type = 25; repeated SchemaOrReference all_of = 26; Properties properties = 31; }
      message Properties { repeated NamedSchema schema = 1; }`)
    const document = root.lookupType('Document')
    const { paths, components } = document.toObject(document.decode(answer?.bytes ?? new Uint8Array(0))) as {
      paths: { path: { name: string; value: object }[] }
      components: { schemas: { schema: { name: string; value: { schema: { properties: { schema: object[] } } } }[] } }
    }
    expect(paths.path.find(({ name }) => name.endsWith('/deployments/{name}'))?.value).toMatchObject({
      patch: { operationId: 'patchAppsV1NamespacedDeployment', requestBody: { requestBody: { content: { media: expect.any(Array) } } } },
    })
    const deployment = components.schemas.schema.find(({ name }) => name === 'io.k8s.api.apps.v1.Deployment')?.value.schema
    const reference = { ref: '#/components/schemas/io.k8s.api.apps.v1.DeploymentSpec' }
    expect(deployment?.properties.schema).toContainEqual({ name: 'spec', value: { schema: { allOf: [{ reference }] } } })
  })

  it('finds a prebuilt document for each path, which equals the one that it would build', () => {
    const prebuilt = prebuiltDocuments()
    const readAll = (compression?: Compression): string[] => {
      openApi = new OpenApi({ remotes: new RemoteApis(), resources: api.server.resources, gitVersion, ...(compression && { compression }) })
      const { paths } = JSON.parse(get('/openapi/v3')?.text ?? '') as { paths: Record<string, { serverRelativeURL: string }> }
      return ['/openapi/v2', ...Object.values(paths).map((each) => each.serverRelativeURL)].map((url) => get(url)?.text ?? '')
    }
    const found = readAll({ gzip: () => expect.fail('built a document'), gunzip: (bytes) => bytes, prebuilt: (name) => prebuilt.get(name) })
    expect(found).toEqual(readAll())
  })

  it('follows changes to the served resources and to aggregated APIs', () => {
    const { resources } = api.server
    const remotes = new RemoteApis()
    openApi = new OpenApi({ remotes, resources, gitVersion })
    const read = () => ({ index: get('/openapi/v3')?.text, apps: get('/openapi/v3/apis/apps/v1')?.text, two: get('/openapi/v2')?.text })
    const before = read()
    const daemonSets = resources.shown().filter(({ info }) => info.resource === 'daemonsets')
    resources.replace(daemonSets, [])
    const after = read()
    expect(after.index).not.toBe(before.index)
    for (const document of [after.apps, after.two]) expect(document?.includes('/daemonsets')).toBe(false)
    resources.replace([], daemonSets)
    read()
    const service = { namespace: 'default', name: 'remote' }
    remotes.set([{ metadata: {}, spec: { group: 'example.com', version: 'v1', service, groupPriorityMinimum: 1, versionPriority: 1 } }])
    const documentPart = { hash: 'A', text: JSON.stringify({ paths: { '/apis/example.com/v1/remotes': {} }, definitions: {} }) }
    for (const remote of remotes.all) remotes.setDiscovery(remote, { resources: [], openApiUrl: '/remote?hash=A', documentPart })
    expect(read().index).toContain('/remote?hash=A')
    expect(read().two?.includes('/apis/example.com/v1/remotes')).toBe(true)
  })

  it('has custom resources as long as they are defined', async () => {
    const definitions = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }
    const properties = { spec: { type: 'object', description: 'What is wanted.', properties: { size: { type: 'integer' } } } }
    await api.client.resource(definitions).create({
      metadata: { name: 'widgets.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Cluster',
        names: { plural: 'widgets', kind: 'Widget' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties } } }],
      },
    } as never)
    await expect.poll(() => get('/openapi/v3')?.text).toContain('apis/example.com/v1')
    const document = JSON.parse(get('/openapi/v3/apis/example.com/v1')?.text ?? '') as Document
    expect(document.components.schemas['com.example.v1.Widget']).toMatchObject({
      properties: { spec: properties.spec },
      'x-kubernetes-group-version-kind': [{ group: 'example.com', kind: 'Widget', version: 'v1' }],
    })
    expect(Object.keys(document.paths)).toEqual(['/apis/example.com/v1/widgets', '/apis/example.com/v1/widgets/{name}'])
    expect(get('/openapi/v2')?.text).toContain('com.example.v1.Widget')
  })
})
