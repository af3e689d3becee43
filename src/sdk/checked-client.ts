/** Wraps the clients that a test gets, so that they reject unknown options. A misspelled selector would otherwise select every object. */
import type { Shape } from '../api/codec/config-shape.js'
import type { GroupVersionResource, KubeObject } from '../api/object.js'
import type { Client, DeleteOptions, ListOptions, ResourceClient, TransportRequest, WatchOptions, WriteOptions } from '../client/client.js'
import { checkShape, type Fields } from './check-shape.js'

/** Lists and watches have the same options in the API, so a test can use one object for both. */
const listFields = {
  namespace: 'any',
  labelSelector: 'string',
  fieldSelector: 'string',
  limit: 'any',
  continue: 'any',
  resourceVersion: 'any',
  resourceVersionMatch: 'any',
  allowWatchBookmarks: 'any',
  sendInitialEvents: 'any',
  timeoutSeconds: 'any',
  signal: 'any',
} satisfies Record<keyof ListOptions | keyof WatchOptions, Shape>
const writeFields = { dryRun: 'any', fieldManager: 'any', fieldValidation: 'any', signal: 'any' } satisfies Record<
  keyof WriteOptions,
  Shape
>
const deleteFields = {
  gracePeriodSeconds: 'any',
  propagationPolicy: 'any',
  preconditions: { fields: { uid: 'any', resourceVersion: 'any' } },
  dryRun: 'any',
} satisfies Record<keyof DeleteOptions, Shape>
const requestFields = {
  method: 'any',
  path: 'any',
  headers: 'any',
  body: 'any',
  signal: 'any',
  timeoutMs: 'any',
} satisfies Record<keyof TransportRequest, Shape>

function checked<T>(what: string, fields: Fields, options: T): T {
  checkShape(what, fields, options)
  return options
}

export function checkedClient(client: Client): Client {
  return {
    resource: <T extends KubeObject>(of: GroupVersionResource, options?: { readonly metadataOnly?: boolean }) =>
      checkedResource(client.resource<T>(of, checked('resource', { metadataOnly: 'boolean' }, options))),
    raw: async (request) => client.raw(checked('raw', requestFields, request)),
    withUserAgent: (userAgent) => checkedClient(client.withUserAgent(userAgent)),
    close: () => client.close(),
  }
}

function checkedResource<T extends KubeObject>(objects: ResourceClient<T>): ResourceClient<T> {
  return {
    of: objects.of,
    get: async (namespace, name, options) =>
      objects.get(namespace, name, checked('get', { resourceVersion: 'any', signal: 'any' }, options)),
    list: async (options) => objects.list(checked('list', listFields, options)),
    watch: (options) => objects.watch(checked('watch', listFields, options)),
    watchBatches: (options) => objects.watchBatches(checked('watchBatches', listFields, options)),
    create: async (object, options) => objects.create(object, checked('create', writeFields, options)),
    update: async (object, options) => objects.update(object, checked('update', writeFields, options)),
    updateStatus: async (object, options) => objects.updateStatus(object, checked('updateStatus', writeFields, options)),
    async patch(namespace, name, patch, options) {
      checkShape('patch', { type: 'any', body: 'any', force: 'any' }, patch)
      return objects.patch(namespace, name, patch, checked('patch', { ...writeFields, subresource: 'any' }, options))
    },
    delete: async (namespace, name, options) => objects.delete(namespace, name, checked('delete', deleteFields, options)),
    deleteCollection: async (options, deletion) =>
      objects.deleteCollection(checked('deleteCollection', listFields, options), checked('deleteCollection', deleteFields, deletion)),
    createSubresource: async (namespace, name, subresource, body, options) =>
      objects.createSubresource(namespace, name, subresource, body, checked('createSubresource', writeFields, options)),
  }
}
