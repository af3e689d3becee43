/** Which handler serves a resource request; refuses what the resource does not offer, as upstream does. */
import { badRequest, methodNotSupported, notFound, StatusError, unknownPath, wrongMethod } from '../../api/status.js'
import type { Verb } from '../../api/kinds.js'
import { pathSegmentErrors } from '../../api/validation/name-errors.js'
import { trackCreated } from '../registry/field-tracking.js'
import type { ObservedResource } from '../virtual/observed-resource.js'
import { virtualKey, type VirtualResource } from '../virtual/virtual-resource.js'
import { admitConnection, type ConnectOptions } from './admit-connection.js'
import type { RestDeps, RestRequest } from './context.js'
import { readObserved } from './observed.js'
import { virtualAnswer } from './forms.js'
import { getObject, listObjects } from './read.js'
import { patchObject } from './patch.js'
import { serveScale } from './scale.js'
import { watchObjects } from './watch.js'
import { decodeBodyAs, fieldWriter, writeRequest } from './write-request.js'
import { actOnObject, createObject, deleteCollection, deleteObject, updateObject } from './write.js'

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

/** Serves streams of a pod or node (log, exec, proxy ...): a kubelet has them. */
export type Connector = (rest: RestRequest, options: ConnectOptions) => Promise<void>

export interface Dispatch {
  readonly rest: RestDeps
  readonly virtual: ReadonlyMap<string, VirtualResource>
  /** By "group/resource". */
  readonly observed: ReadonlyMap<string, ObservedResource>
  readonly connect?: Connector
}

const connected = new Set(['log', 'exec', 'attach', 'portforward', 'proxy'])

export function dispatch(request: RestRequest, to: Dispatch): Promise<void> {
  const { info, deprecationWarning } = request.served
  // One handler serves all that may be asked of a custom resource; of a built-in one only what it offers is told to be old.
  if (deprecationWarning && info.typeId === 'custom') request.warnings.push(deprecationWarning)
  const serve = handlerOf(request, to)
  if (deprecationWarning && info.typeId !== 'custom') request.warnings.push(deprecationWarning)
  return serve()
}

function handlerOf(request: RestRequest, { rest, virtual, observed, connect }: Dispatch): () => Promise<void> {
  const { served, info } = request
  // A proxy passes HEAD on, and the handler of custom resources takes it for GET.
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
    // OPTIONS has no verb: who may do anything may send it to what is behind a proxy.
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

/** A name is one part of a path, before anybody looks whether there is such an object. */
function assertNameInPath(name: string): void {
  const faults = pathSegmentErrors(name)
  if (faults.length > 0) throw badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${faults.join(', ')}`)
}

const ofItems = new Set(['get', 'update', 'patch', 'delete'])

/** Only a proxy is asked for what lies below it, and what is only created has no items. */
function hasPath({ served, info }: RestRequest): boolean {
  if (info.rest !== '') return info.subresource === 'proxy'
  return info.name === '' || info.subresource !== '' || served.info.verbs.some((verb) => ofItems.has(verb))
}

/** Of built-in kinds the path is judged before the resource; custom ones are served by one handler, which names them. */
function notAllowed({ served, info }: RestRequest): StatusError {
  return served.info.typeId === 'custom' ? methodNotSupported(served.info, info.verb) : wrongMethod()
}

/** The resource is there, so the answer is about it. */
function unknownSubresource({ served, info }: RestRequest): StatusError {
  if (served.info.typeId === 'custom') return notFound(served.info, info.name)
  return new StatusError(unknownPath().status)
}

async function createVirtual(rest: RestRequest, deps: RestDeps, special: VirtualResource): Promise<void> {
  const { served, info, user } = rest
  const { group, version, kind } = served.info.subresources.get(info.subresource)?.kind ?? served.info
  const of = { group, version, kind }
  const answer = virtualAnswer(rest)
  const write = writeRequest(rest)
  const object = await decodeBodyAs(rest, of, special.formerVersions)
  trackCreated(of, object, fieldWriter(rest, deps))
  // What is asked of a stored object passes the plugins like a write of it; mere questions are nothing to them.
  const judge = info.subresource ? await deps.objects.admitAction(write, object, of) : async () => undefined
  const result = await special.create(object, {
    user,
    namespace: info.namespace,
    name: info.name,
    dryRun: write.dryRun,
    judge,
    ...(rest.annotate ? { annotate: rest.annotate } : {}),
    updateParent: async (change) => (await deps.objects.update({ ...write, subresource: 'status', isJudged: true }, change)).object,
    deleteParent: async ({ dryRun = false, ...options }) => {
      await deps.objects.delete({ ...write, subresource: '', dryRun, isJudged: true }, options)
    },
  })
  answer(result)
}
