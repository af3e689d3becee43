/**
 * Emits the audit events of one request: RequestReceived, ResponseStarted for long-running requests, and ResponseComplete. Bodies are
 * captured only if an event needs them.
 */
import { parseJsonBody } from '../../api/codec/exact-json.js'
import { decodeProtobuf, protobufType } from '../../api/codec/protobuf.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { type JsonValue, parseApiVersion } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { type Clock, microTimestamp } from '../../base/clock.js'
import type { UserInfo } from '../authn/authenticator.js'
import { wireUser } from '../authn/wire-user.js'
import type { Attributes } from '../authz/authorizer.js'
import type { ApiRequest, Headers, Responder } from '../handler.js'
import type { UpgradeConnection } from '../http/upgrade-connection.js'
import type { RequestInfo } from '../request-info.js'
import type { Annotate, AuditEvent, AuditStage, ObjectReference } from './event.js'
import type { AuditDecision, AuditPolicy } from './policy.js'

export interface RequestAuditDeps {
  readonly policy: AuditPolicy
  readonly clock: Clock
  /** Returns false if a required event could not be written. */
  write(event: AuditEvent): boolean | Promise<boolean>
  observeLevel(level: AuditDecision['level']): void
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }
type Body = { readonly bytes: Uint8Array; readonly type: string }

/** Longer annotation values are truncated. */
const annotationLengthMax = 10 * 1024

export class RequestAudit {
  readonly id: string
  readonly #deps: RequestAuditDeps
  readonly #request: ApiRequest
  readonly #info: RequestInfo
  readonly #receivedMs: number
  readonly #annotations = new Map<string, string>()
  #origin: ReturnType<typeof originOf> | undefined
  #decision: AuditDecision | undefined
  #user: UserInfo | undefined
  #actingUser: UserInfo | undefined
  #sent: Body | undefined
  #status: Record<string, unknown> | undefined
  #response: unknown
  #isComplete = false

  constructor(deps: RequestAuditDeps, request: ApiRequest, info: RequestInfo, id: string) {
    this.#deps = deps
    this.#request = request
    this.#info = info
    this.#receivedMs = deps.clock.now()
    this.id = id
  }

  /** Starts auditing after authentication. Returns false if the request cannot be audited and must not be served. */
  received(user: UserInfo, attributes: Omit<Attributes, 'user'>): boolean | Promise<boolean> {
    this.#user = user
    this.#decide(attributes, user)
    if (!this.#isAudited) return true
    // A create request has the object's name only in its body.
    if (this.#wants('Request') || (this.#info.isResource && this.#info.verb === 'create')) this.#watchBody()
    return this.#write('RequestReceived')
  }

  /** Records the impersonated user. */
  impersonated(user: UserInfo): void {
    this.#actingUser = user
  }

  /** Adds an audit annotation. The first value for a key wins. */
  readonly annotate: Annotate = (key, value, from) => {
    if (!this.#isAudited || this.#annotations.has(key) || (from && this.#decision?.level === 'Metadata')) return
    this.#annotations.set(key, value.length > annotationLengthMax ? value.slice(0, annotationLengthMax) : value)
  }

  /** Wraps the responder to record the response. */
  watched(responder: Responder): Responder {
    const { takeOver } = responder
    return {
      respond: (status, headers, chunks) => {
        this.#recordResponse(status, headers, chunks)
        responder.respond(status, this.#withId(headers), chunks)
        this.#complete()
      },
      stream: (status, headers) => {
        this.#started(status)
        const sink = responder.stream(status, this.#withId(headers))
        sink.onClose(() => this.#complete())
        return sink
      },
      ...(takeOver ? { takeOver: () => this.#takenOver(takeOver()) } : {}),
    }
  }

  get #isAudited(): boolean {
    return this.#decision !== undefined && this.#decision.level !== 'None'
  }

  #wants(level: 'Request' | 'RequestResponse'): boolean {
    const kept = this.#decision?.level
    return this.#info.isResource && (kept === 'RequestResponse' || kept === level)
  }

  #decide(attributes: Omit<Attributes, 'user'>, user?: UserInfo): void {
    this.#decision = this.#deps.policy(user ? { ...attributes, user } : attributes)
    this.#deps.observeLevel(this.#decision.level)
  }

  #withId(headers: Headers): Headers {
    return { ...headers, 'audit-id': this.id }
  }

  #watchBody(): void {
    const request = this.#request as Mutable<ApiRequest>
    const read = request.body.bind(request)
    request.body = async () => {
      const bytes = await read()
      this.#sent = { bytes, type: request.credentials.header('content-type') ?? '' }
      return bytes
    }
  }

  #takenOver(connection: UpgradeConnection): UpgradeConnection {
    this.#started(101)
    connection.socket.once('close', () => this.#complete())
    return connection
  }

  #started(status: number): void {
    this.#status = { metadata: {}, code: status }
    if (this.#isAudited) void this.#write('ResponseStarted')
  }

  #recordResponse(status: number, headers: Headers, chunks: readonly Uint8Array[]): void {
    if (!this.#decision) return this.#recordFailedAuthentication(status)
    if (!this.#isAudited) return
    this.#status = { metadata: {}, code: status }
    // Errors are recorded at every level. Other responses are recorded only at RequestResponse.
    if (status < 400 && !this.#wants('RequestResponse')) return
    const answer = valueOf({ bytes: Buffer.concat(chunks), type: String(headers['content-type'] ?? '') })
    if (isStatus(answer)) {
      const { kind: _, apiVersion: __, ...members } = answer
      this.#status = { ...members, code: status }
    }
    if (this.#wants('RequestResponse')) this.#response = answer
  }

  /** Records a failed authentication as a single event without a user. */
  #recordFailedAuthentication(status: number): void {
    this.#isComplete = true
    const { credentials } = this.#request
    const tried = credentials.header('authorization') ? ['bearer'] : []
    if (credentials.certificate || credentials.untrustedCertificate) tried.push('x509')
    const message =
      tried.length > 0 ? `Authentication failed, attempted: ${tried.join(', ')}` : 'Authentication failed, no credentials provided'
    this.#status = { metadata: {}, status: 'Failure', message, code: status }
    this.#decide({ verb: this.#info.verb, path: this.#info.path, ...(this.#info.isResource ? { resource: this.#info } : {}) })
    if (this.#isAudited) void this.#write('ResponseStarted')
  }

  #complete(): void {
    if (this.#isComplete) return
    this.#isComplete = true
    if (this.#isAudited) void this.#write('ResponseComplete')
  }

  #write(stage: AuditStage): boolean | Promise<boolean> {
    if (this.#decision?.omitStages.has(stage)) return true
    return this.#deps.write(this.#event(stage))
  }

  #event(stage: AuditStage): AuditEvent {
    const { level = 'None', omitManagedFields = false } = this.#decision ?? {}
    const isBegin = stage === 'RequestReceived'
    const sent = isBegin || !this.#sent || this.#sent.bytes.length === 0 ? undefined : valueOf(this.#sent)
    const shown = (value: unknown) => (omitManagedFields ? withoutManagedFields(value) : value)
    this.#origin ??= originOf(this.#request, this.#user, this.#receivedMs)
    const { requestURI, user, sourceIPs, userAgent, received } = this.#origin
    return {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level,
      auditID: this.id,
      stage,
      requestURI,
      verb: this.#info.verb,
      user,
      impersonatedUser: this.#actingUser && wireUser(this.#actingUser),
      sourceIPs,
      userAgent,
      objectRef: this.#info.isResource ? referenceOf(this.#info, sent) : undefined,
      responseStatus: this.#status,
      requestObject: this.#wants('Request') ? shown(this.#info.verb === 'patch' ? sent : asDecoded(sent)) : undefined,
      responseObject: this.#response === undefined ? undefined : shown(this.#response),
      requestReceivedTimestamp: received,
      stageTimestamp: isBegin ? received : microTimestamp(this.#deps.clock.now()),
      annotations: this.#annotations.size > 0 ? Object.fromEntries(this.#annotations) : undefined,
    }
  }
}

/** Returns the fields that all events of a request share. */
function originOf(request: ApiRequest, user: UserInfo | undefined, receivedMs: number) {
  const { credentials, uri, path, query } = request
  const search = uri === undefined ? query.toString() : ''
  const sourceIPs = sourcesOf(request)
  return {
    requestURI: uri ?? (search ? `${path}?${search}` : path),
    user: user ? wireUser(user) : {},
    sourceIPs: sourceIPs.length > 0 ? sourceIPs : undefined,
    userAgent: credentials.header('user-agent') || undefined,
    received: microTimestamp(receivedMs),
  }
}

function referenceOf(info: RequestInfo, sent: unknown): ObjectReference {
  const { resource, namespace, name, group, version, subresource } = info
  const { metadata: given } = (sent ?? {}) as { metadata?: { name?: unknown; uid?: unknown; resourceVersion?: unknown } | null }
  const metadata = given ?? {}
  const text = (member: keyof typeof metadata) => (typeof metadata[member] === 'string' ? (metadata[member] as string) : '')
  const named = name || (info.verb === 'create' ? text('name') : '')
  return {
    resource,
    namespace: namespace || undefined,
    name: named || undefined,
    uid: text('uid') || undefined,
    apiGroup: group || undefined,
    apiVersion: version,
    resourceVersion: text('resourceVersion') || undefined,
    subresource: subresource || undefined,
  }
}

/** Returns the source IPs. The client can forge all but the last. */
function sourcesOf({ credentials, remoteAddress }: ApiRequest): string[] {
  const forwarded = (credentials.header('x-forwarded-for') ?? '')
    .split(',')
    .map((address) => address.trim())
    .filter(Boolean)
  const real = credentials.header('x-real-ip')?.trim()
  const all = real && !forwarded.includes(real) ? [...forwarded, real] : forwarded
  return remoteAddress && all.at(-1) !== remoteAddress ? [...all, remoteAddress] : all
}

/** Decodes a body into a JSON value. Returns undefined if it is malformed. */
function valueOf({ bytes, type }: Body): unknown {
  try {
    if (type.startsWith(protobufType)) return decodeProtobuf(bytes)
    const text = new TextDecoder().decode(bytes)
    return type.includes('yaml') ? readYaml(text, []) : parseJsonBody(text)
  } catch {
    return undefined
  }
}

/** Decodes and defaults an object as the handler does. Returns undefined if decoding fails. */
function asDecoded(value: unknown): unknown {
  const { apiVersion, kind } = (value ?? {}) as { apiVersion?: unknown; kind?: unknown }
  const codec = typeof apiVersion === 'string' && typeof kind === 'string' && kindCodec({ ...parseApiVersion(apiVersion), kind })
  if (!codec) return value
  try {
    const object = codec.decode(value as JsonValue)
    codec.applyDefaults(object)
    return object
  } catch {
    return undefined
  }
}

function isStatus(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'Status'
}

function withoutManagedFields(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  const { metadata, items } = value as { metadata?: { managedFields?: unknown }; items?: unknown[] }
  if (Array.isArray(items)) return { ...value, items: items.map(withoutManagedFields) }
  if (!metadata?.managedFields) return value
  const { managedFields: _, ...rest } = metadata
  return { ...value, metadata: rest }
}
