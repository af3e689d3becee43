/**
 * exec, attach, port-forward and proxies write nothing, but admission plugins, webhooks and policies may forbid them: the operation is
 * CONNECT, and the object is made of the request's options. Whether there is such a pod is looked at after that.
 */
import { apiVersionOf, type GroupVersionKind, type UnknownObject } from '../../api/object.js'
import type { RestDeps, RestRequest } from './context.js'
import { isFlagSet } from './queries.js'

type Options = Readonly<Record<string, unknown>>

const streamFlags = ['stdin', 'stdout', 'stderr', 'tty']

function streamOptions({ request: { query } }: RestRequest): Options {
  const container = query.get('container')
  return {
    ...Object.fromEntries(streamFlags.filter((name) => isFlagSet(query.get(name))).map((name) => [name, true])),
    ...(container ? { container } : {}),
  }
}

function execOptions(rest: RestRequest): Options {
  const command = rest.request.query.getAll('command')
  return { ...streamOptions(rest), ...(command.length > 0 ? { command } : {}) }
}

function portOptions({ request }: RestRequest): Options {
  const ports = request.query.getAll('ports').flatMap((text) => text.split(',').map(Number))
  return ports.length > 0 ? { ports } : {}
}

const proxyOptions = ({ info }: RestRequest): Options => (info.rest ? { path: `/${info.rest}` } : {})

/** By subresource. */
const readers: Readonly<Record<string, (rest: RestRequest) => Options>> = {
  exec: execOptions,
  attach: streamOptions,
  portforward: portOptions,
  proxy: proxyOptions,
}

/** `kind`: of the options. Throws what a plugin refuses it with. */
export async function admitConnection(rest: RestRequest, { objects }: RestDeps, kind: GroupVersionKind): Promise<void> {
  const { served, info, user, warnings, annotate } = rest
  const read = readers[info.subresource]
  if (!read) return
  const options = { kind: kind.kind, apiVersion: apiVersionOf(kind), ...read(rest) } as unknown as UnknownObject
  const write = {
    served,
    user,
    warnings,
    pacer: rest.pacer,
    options: {},
    dryRun: false,
    namespace: info.namespace,
    name: info.name,
    subresource: info.subresource,
    ...(annotate ? { annotate } : {}),
  }
  const judge = await objects.admitAction(write, options, kind, 'CONNECT')
  await judge()
}
