/** Negotiates the representation and encoding of a response from the Accept header. */
import { protobufType } from '../../api/codec/protobuf.js'
import { notAcceptable, type StatusError, unrouted } from '../../api/status.js'

export type Encoding = 'json' | 'yaml' | 'protobuf'

export interface Accepted {
  readonly as: 'object' | 'Table' | 'PartialObjectMetadata' | 'PartialObjectMetadataList'
  readonly encoding: Encoding
  /** Is set if the client requests meta.k8s.io/v1beta1. */
  readonly version?: 'v1beta1'
}

/** Describes the endpoint, which determines the available formats. For example, custom resources have no protobuf encoding. */
export interface NegotiationOptions {
  readonly custom?: boolean
  readonly list?: boolean
  /** Is true if upstream has no route-level media type check here, so that any application wildcard is accepted. */
  readonly unrouted?: boolean
  /** Whether only the full object is available. Clauses that request another representation are skipped. */
  readonly whole?: boolean
  /** Whether the kind cannot be rendered as a Table, like a review. */
  readonly withoutTable?: boolean
  /** Whether the response is a watch stream, which cannot be YAML. */
  readonly watch?: boolean
}

const plain: Accepted = { as: 'object', encoding: 'json' }
const remembered = new Map<string, Accepted>()
/** Limits the cache, so that a client cannot exhaust memory with unique Accept headers. */
const rememberedMax = 500

/** Throws NotAcceptable when nothing that the header names can be sent. */
export function negotiate(accept: string | undefined, asked: NegotiationOptions = {}): Accepted {
  if (accept === undefined || accept === '' || accept === 'application/json' || accept === '*/*') return plain
  const { custom = false, list = false, watch = false, whole = false, withoutTable = false, unrouted: isUnrouted = custom } = asked
  const key = `${whole ? 'o' : ''}${withoutTable ? 't' : ''}${custom ? 'c' : ''}${isUnrouted ? 'u' : ''}${list ? 'l' : ''}${watch ? 'w' : ''} ${accept}`
  let found = remembered.get(key)
  if (!found) {
    found = choose(accept, asked)
    if (watch && found.encoding === 'yaml') throw notAcceptable(`${only}: ${streams.join(', ')}`)
    if (remembered.size < rememberedMax) remembered.set(key, found)
  }
  return found
}

export interface Clause {
  readonly type: string
  readonly parameters: ReadonlyMap<string, string>
}

function choose(accept: string, asked: NegotiationOptions): Accepted {
  const clauses = clausesOf(accept)
  for (const clause of clauses) {
    const found = matchClause(clause, asked)
    if (found) return found
  }
  // For built-in kinds, upstream's router checks the media types before the handler, with its own error. It knows only the full wildcard.
  const isRouted = asked.custom || asked.unrouted || clauses.some(({ type }) => type === '*/*' || objects.includes(type))
  if (isRouted) throw notAcceptableError()
  const offered = asked.list || asked.watch ? [...objects, ...streams] : objects
  throw unrouted(406, `406: Not Acceptable\n\nAvailable representations: ${offered.join(', ')}`)
}

/** Throws NotAcceptable unless the client accepts the endpoint's only media type. */
export function assertAccepts(accept: string | undefined, type: string): void {
  if (!accept || clausesOf(accept).some((clause) => clause.type === '*/*' || clause.type === type)) return
  throw unrouted(406, `406: Not Acceptable\n\nAvailable representations: ${type}`)
}

/** Parses an Accept header and sorts its clauses by `q`, with wildcards last (RFC 9110). */
export function clausesOf(accept: string): Clause[] {
  const clauses = accept.split(',').map((text) => {
    const [type = '', ...rest] = text.split(';').map((part) => part.trim())
    const parameters = new Map(rest.map((parameter) => parameter.split('=', 2) as [string, string]))
    const quality = Number(parameters.get('q') ?? 1)
    return { type, parameters, quality: Number.isNaN(quality) ? 1 : quality, width: type.split('*').length }
  })
  return clauses.sort((a, b) => b.quality - a.quality || a.width - b.width)
}

/** Returns true if the clause has any parameter that requests an alternative representation. */
const isOtherForm = ({ parameters }: Clause) => parameters.has('as') || parameters.has('g') || parameters.has('v')

function matchClause(clause: Clause, asked: NegotiationOptions): Accepted | undefined {
  const { custom = false, whole = false, withoutTable = false, unrouted: isUnrouted = custom } = asked
  const { type, parameters } = clause
  const encoding = encodings.get(type) ?? (isUnrouted && type === 'application/*' ? 'json' : undefined)
  const stream = parameters.get('stream')
  if (!encoding || (stream !== undefined && stream !== 'watch')) return undefined
  if (!isOtherForm(clause)) return encoding === 'protobuf' && custom ? undefined : { as: 'object', encoding }
  if (whole) return undefined
  const as = parameters.get('as')
  const version = parameters.get('v')
  if (parameters.get('g') !== 'meta.k8s.io' || (version !== 'v1' && version !== 'v1beta1')) return undefined
  const old: Pick<Accepted, 'version'> = version === 'v1beta1' ? { version } : {}
  // A Table has no protobuf encoding.
  if (as === 'Table') return encoding === 'protobuf' || withoutTable ? undefined : { as, encoding, ...old }
  return as === 'PartialObjectMetadata' || as === 'PartialObjectMetadataList' ? { as, encoding, ...old } : undefined
}

const encodings: ReadonlyMap<string, Encoding> = new Map([
  ['application/json', 'json'],
  ['*/*', 'json'],
  ['application/yaml', 'yaml'],
  [protobufType, 'protobuf'],
])
const objects: readonly string[] = ['application/json', 'application/yaml', protobufType]
const streams: readonly string[] = ['application/json;stream=watch', `${protobufType};stream=watch`]
const only = 'only the following media types are accepted'

/** Rejects PartialObjectMetadata for a list, and its list form for an object. As upstream, this is checked only when rendering. */
export function assertShown({ as }: Accepted, isList: boolean): void {
  if (as === (isList ? 'PartialObjectMetadata' : 'PartialObjectMetadataList')) throw notAcceptableError()
}

function notAcceptableError(): StatusError {
  return notAcceptable(`${only}: ${objects.join(', ')}`)
}

/** Returns the encoding for a Status response. It falls back to JSON instead of failing. */
export function encodingOf(accept: string | undefined): Encoding {
  if (accept === undefined || !accept.includes('application/')) return 'json'
  for (const clause of clausesOf(accept)) {
    const encoding = encodings.get(clause.type)
    if (encoding && !isOtherForm(clause)) return encoding
  }
  return 'json'
}
