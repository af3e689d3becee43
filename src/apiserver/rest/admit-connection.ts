/**
 * Admits exec, attach, port forward and proxy requests. The operation is CONNECT, and the object is made of the request's options, which
 * mutating webhooks and policies can change. Admission runs before the server checks that the pod exists.
 */
import { apiVersionOf, type GroupVersionKind, type UnknownObject } from '../../api/object.js'
import { badRequest } from '../../api/status.js'
import type { RestDeps, RestRequest } from './context.js'
import { isFlagSet } from './queries.js'

/** The fields of PodExecOptions, PodAttachOptions, PodPortForwardOptions and the proxy options. */
export interface ConnectOptions {
  readonly stdin?: boolean
  readonly stdout?: boolean
  readonly stderr?: boolean
  readonly tty?: boolean
  readonly container?: string
  readonly command?: readonly string[]
  readonly ports?: readonly number[]
  readonly path?: string
}

const streamFlags = ['stdin', 'stdout', 'stderr', 'tty']

function streamOptions({ request: { query } }: RestRequest): ConnectOptions {
  const container = query.get('container')
  return {
    ...Object.fromEntries(streamFlags.filter((name) => isFlagSet(query.get(name))).map((name) => [name, true])),
    ...(container ? { container } : {}),
  }
}

function execOptions(rest: RestRequest): ConnectOptions {
  const command = rest.request.query.getAll('command')
  return { ...streamOptions(rest), ...(command.length > 0 ? { command } : {}) }
}

function portOptions({ request }: RestRequest): ConnectOptions {
  const ports = request.query.getAll('ports').flatMap((text) => text.split(','))
  const invalid = ports.find((text) => !/^\d{1,5}$/.test(text))
  if (invalid !== undefined) throw badRequest(`cannot convert ${JSON.stringify(invalid)} in the parameter ports to a port number`)
  return ports.length > 0 ? { ports: ports.map(Number) } : {}
}

const proxyOptions = ({ info }: RestRequest): ConnectOptions => (info.rest || info.path.endsWith('/') ? { path: `/${info.rest}` } : {})

/** The option parser for each subresource. */
const readers: Readonly<Record<string, (rest: RestRequest) => ConnectOptions>> = {
  exec: execOptions,
  attach: streamOptions,
  portforward: portOptions,
  proxy: proxyOptions,
}

/** Returns the options as admission left them, or throws its rejection. `kind` is the kind of the options. */
export async function admitConnection(rest: RestRequest, { objects }: RestDeps, kind: GroupVersionKind): Promise<ConnectOptions> {
  const { served, info, request, user, warnings, annotate } = rest
  const read = readers[info.subresource]
  if (!read) return {}
  if (request.query.has('dryRun')) throw badRequest('dryRun is not supported')
  const options = { kind: kind.kind, apiVersion: apiVersionOf(kind), ...read(rest) }
  const write = {
    served,
    user,
    warnings,
    pacer: rest.pacer,
    waits: rest.waits,
    options: {},
    dryRun: false,
    isAbandoned: rest.isAbandoned,
    namespace: info.namespace,
    name: info.name,
    subresource: info.subresource,
    ...(annotate ? { annotate } : {}),
  }
  const validateAdmission = await objects.admitAction(write, options as unknown as UnknownObject, kind, 'CONNECT')
  await validateAdmission()
  return options
}
