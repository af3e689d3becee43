/** The subresources that connect to a pod, node or Service. Their options are query parameters. */
import type { GroupVersionKind } from '../object.js'
import { anyType, type Method, type Operation, type Parameter } from './operation.js'

const streams: readonly Parameter[] = [
  ['container', 'string'],
  ['stderr', 'boolean'],
  ['stdin', 'boolean'],
  ['stdout', 'boolean'],
  ['tty', 'boolean'],
]
const path: readonly Parameter[] = [['path', 'string']]

const optionsOf: Readonly<Record<string, readonly Parameter[]>> = {
  PodAttachOptions: streams,
  PodExecOptions: [['command', 'string'], ...streams],
  PodPortForwardOptions: [['ports', 'integer']],
  PodProxyOptions: path,
  ServiceProxyOptions: path,
  NodeProxyOptions: path,
}

/** The query parameters of the log subresource. */
export const logOptions: readonly Parameter[] = [
  ['container', 'string'],
  ['follow', 'boolean'],
  ['insecureSkipTLSVerifyBackend', 'boolean'],
  ['limitBytes', 'integer'],
  ['previous', 'boolean'],
  ['sinceSeconds', 'integer'],
  ['stream', 'string'],
  ['tailLines', 'integer'],
  ['timestamps', 'boolean'],
]

export const isConnection = ({ kind }: GroupVersionKind) => Object.hasOwn(optionsOf, kind)
/** A proxy passes on every method, and whatever path follows. */
export const isProxy = ({ kind }: GroupVersionKind) => optionsOf[kind] === path

const proxied: readonly Method[] = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch']

/** `idOf` returns the operation ID for an HTTP method. */
export function connectOperations(kind: GroupVersionKind, idOf: (method: Method) => string): Operation[] {
  return (isProxy(kind) ? proxied : (['get', 'post'] as const)).map((method) => ({
    method,
    id: idOf(method),
    action: 'connect',
    query: optionsOf[kind.kind] ?? [],
    answer: { type: 'string' },
    codes: [200],
    consumes: anyType,
    produces: anyType,
  }))
}
