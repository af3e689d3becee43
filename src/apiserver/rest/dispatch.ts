/** Routes a resource request to its handler, and rejects unsupported verbs and subresources with upstream's errors. */
import { badRequest, methodNotSupported, notFound, StatusError, unknownPath, wrongMethod } from '../../api/status.js'
import type { Verb } from '../../api/kinds.js'
import { pathSegmentErrors } from '../../api/validation/name-errors.js'
import { trackCreated } from '../registry/field-tracking.js'
import type { ObservedResource } from '../virtual/observed-resource.js'
import { virtualKey, type VirtualResource } from '../virtual/virtual-resource.js'
import { admitConnection, type ConnectOptions } from './admit-connection.js'
import type { RestDeps, RestRequest } from './context.js'
import { readObserved } from './observed.js'
import { virtualResponder } from './forms.js'
import { getObject, listObjects } from './read.js'
import { patchObject } from './patch.js'
import { serveScale } from './scale.js'
import { watchObjects } from './watch.js'
import { decodeBodyAs, fieldWriter, writeRequest } from './write-request.js'
import { actOnObject, createObject, deleteCollection, deleteObject, updateObject } from './write.js'
import { dropDuplicateOwners, dropSystemMetadata } from '../registry/metadata.js'

type Handler = (rest: RestRequest, deps: RestDeps) => Promise<void>

const handlers: Readonly<Record<string, Handler>> = {
  get: getObject,
  list: listObjects,
  watch: watchObjects,
  create: createObject,
  update: updateObject,
  patch: patchObject,
  delete: deleteObject,
  deletecollection: deleteCollection,
}

const subresourceHandlers: Readonly<Record<string, Handler>> = {
  get: getObject,
  async create(rest, deps) {
    if (!(await actOnObject(rest, deps))) throw notAllowed(rest)
  },
  update: updateObject,
  patch: patchObject,
}

/** Serves the streaming subresources, such as log, exec and proxy. */
export type Connector = (rest: RestRequest, options: ConnectOptions) => Promise<void>

export interface Dispatch {
  readonly rest: RestDeps
  readonly virtual: ReadonlyMap<string, VirtualResource>
  /** The resources that are computed on read, by "group/resource". */
  readonly observed: ReadonlyMap<string, ObservedResource>
  readonly connect?: Connector
}

const connected = new Set(['log', 'exec', 'attach', 'portforward', 'proxy'])

export function dispatch(request: RestRequest, to: Dispatch): Promise<void> {
  const { info, deprecationWarning } = request.served
  // As upstream, a custom resource warns about deprecation on every request, but a built-in resource only on supported ones.
  if (deprecationWarning && info.typeId === 'custom') request.warnings.push(deprecationWarning)
  const serve = handlerOf(request, to)
  if (deprecationWarning && info.typeId !== 'custom') request.warnings.push(deprecationWarning)
  return serve()
}

function handlerOf(request: RestRequest, { rest, virtual, observed, connect }: Dispatch): () => Promise<void> {
  const { served, info } = request
  // HEAD is allowed only for proxies, which forward it, and for custom resources, which treat it as GET.
  if (request.request.method === 'HEAD' && served.info.typeId !== 'custom' && !connected.has(info.subresource)) throw wrongMethod()
  if (info.name !== '') assertNameInPath(info.name)
  if (!hasPath(request)) throw unknownSubresource(request)
  if (info.name === '' ? ofItems.has(info.verb) : info.verb === 'create' && info.subresource === '') throw wrongMethod()
  if (info.subresource === '') {
    const handler = handlers[info.verb]
    const key = virtualKey(served.info)
    const special = info.verb === 'create' ? virtual.get(key) : undefined
    if (special) return () => createVirtual(request, rest, special)
    if (!handler || !served.info.verbs.includes(info.verb as Verb)) throw notAllowed(request)
    const seen = observed.get(key)
    return () => (seen ? readObserved(request, rest, seen) : handler(request, rest))
  }
  const subresource = served.info.subresources.get(info.subresource)
  if (!subresource) throw unknownSubresource(request)
  const special = info.verb === 'create' ? virtual.get(virtualKey(served.info, info.subresource)) : undefined
  if (special) return () => createVirtual(request, rest, special)
  if (connected.has(info.subresource)) {
    // OPTIONS has no verb, so only a user with the wildcard verb can send it through a proxy.
    const isPassedOn = subresource.verbs.includes(info.verb) || (info.subresource === 'proxy' && request.request.method === 'OPTIONS')
    if (!connect || !isPassedOn) throw notAllowed(request)
    return async () => connect(request, await admitConnection(request, rest, subresource.kind ?? served.info))
  }
  if (!subresource.verbs.includes(info.verb)) throw notAllowed(request)
  if (info.subresource === 'scale') return () => serveScale(request, rest)
  const handler = subresourceHandlers[info.verb]
  if (!handler) throw notAllowed(request)
  return () => handler(request, rest)
}

/** Rejects a name that is not a valid path segment, before any lookup. */
function assertNameInPath(name: string): void {
  const errors = pathSegmentErrors(name)
  if (errors.length > 0) throw badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${errors.join(', ')}`)
}

const ofItems = new Set(['get', 'update', 'patch', 'delete'])

/** Returns true if the path exists. Only a proxy has subpaths, and a create-only resource has no item paths. */
function hasPath({ served, info }: RestRequest): boolean {
  if (info.rest !== '') return info.subresource === 'proxy'
  return info.name === '' || info.subresource !== '' || served.info.verbs.some((verb) => ofItems.has(verb))
}

/** Returns the 405 error. As upstream, only the error for a custom resource names the resource. */
function notAllowed({ served, info }: RestRequest): StatusError {
  return served.info.typeId === 'custom' ? methodNotSupported(served.info, info.verb) : wrongMethod()
}

/** Returns the 404 Status for an unknown subpath of a known resource. */
function unknownSubresource({ served, info }: RestRequest): StatusError {
  if (served.info.typeId === 'custom') return notFound(served.info, info.name)
  return new StatusError(unknownPath().status)
}

async function createVirtual(rest: RestRequest, deps: RestDeps, special: VirtualResource): Promise<void> {
  const { served, info, user } = rest
  const { group, version, kind } = served.info.subresources.get(info.subresource)?.kind ?? served.info
  const of = { group, version, kind }
  const answer = virtualResponder(rest)
  const write = writeRequest(rest)
  const object = await decodeBodyAs(rest, of, special.formerVersions)
  if (!info.subresource) dropSystemMetadata(object.metadata)
  trackCreated(of, object, fieldWriter(rest, deps))
  dropDuplicateOwners(object.metadata, write.warnings)
  // Subresources of stored objects pass through admission, but reviews do not.
  const validateAdmission = info.subresource ? await deps.objects.admitAction(write, object, of) : async () => undefined
  const result = await special.create(object, {
    user,
    namespace: info.namespace,
    name: info.name,
    dryRun: write.dryRun,
    validateAdmission,
    ...(rest.annotate ? { annotate: rest.annotate } : {}),
    updateParent: async (change) => (await deps.objects.update({ ...write, subresource: 'status', isAdmitted: true }, change)).object,
    deleteParent: async ({ dryRun = false, ...options }) => {
      const { object } = await deps.objects.delete({ ...write, subresource: '', dryRun, isAdmitted: true }, options)
      return object
    },
  })
  answer(result)
}
