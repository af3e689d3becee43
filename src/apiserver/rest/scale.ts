/** Serves the scale subresource, which presents an object as an autoscaling/v1 Scale. */
import { cloneJson } from '../../api/clone-json.js'
import { type JsonPath, parseJsonPath } from '../../api/json-path.js'
import { apiVersionOf, type JsonObject, type JsonValue, type UnknownObject } from '../../api/object.js'
import { setMember } from '../../api/patch/json.js'
import { kindCodec } from '../../api/scheme.js'
import { labelSelectorOf, selectorOfLabels } from '../../api/selectors/label.js'
import { badRequest, internalError, invalid, methodNotSupported, notFound } from '../../api/status.js'
import type { LabelSelector, ObjectMeta } from '../../api/types/meta-v1.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { copyObject } from '../registry/copy-object.js'
import { scaleVersion } from '../registry/field-ownership.js'
import { setEntries, trackScale } from '../registry/field-tracking.js'
import { assertUid } from '../registry/metadata.js'
import type { AdmittedForm } from '../registry/write-context.js'
import type { ServedResource } from '../registry/resource.js'
import { parentEntries, replicasInScale, type ReplicasPath, scaleEntries } from '../registry/scale-fields.js'
import { applyScale } from '../registry/server-side-apply.js'
import { applyRequest, applyType, assertKind } from './apply.js'
import { decodeObject, type FieldValidation, fieldValidationOf, parseBody } from './body.js'
import { lazily } from '../../base/lazily.js'
import type { RestDeps, RestRequest } from './context.js'
import { applyPatch, decodePatched, noStrategicMerge, patcherOf, patchers, readPatch, strategicType } from './patch.js'
import { scaleResponder } from './scale-response.js'
import { toServed } from './to-served.js'
import { assertNotForced, bindName, fieldWriter, toStored, writeRequest } from './write-request.js'

interface Scalable extends UnknownObject {
  spec?: { replicas?: number; selector?: LabelSelector | Record<string, string> }
  status?: { replicas?: number }
}

/** Stands for the missing replicas of a custom resource, as in Kubernetes, so that a patch without replicas does not scale it to zero. */
const unsetReplicas = -(2 ** 31)

export async function serveScale(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, info } = rest
  const write = writeRequest(rest)
  const view = viewOf(served)
  const answer = scaleResponder(rest, deps)
  if (info.verb === 'get') {
    const readsStore = served.stored.webhook !== undefined
    if (!readsStore) await served.stored.cacher.fresh()
    const stored = await deps.objects.read(write, readsStore)
    if (!stored) throw notFound(served.info, info.name)
    const object = toServed(served, stored)
    if (view.replicas(object) === undefined)
      throw internalError(`the spec replicas field ${JSON.stringify(served.scale?.specReplicasPath)} does not exist`)
    return answer(scaleOf(view, object))
  }
  if (info.verb !== 'update' && info.verb !== 'patch') throw methodNotSupported(served.info, info.verb)
  const change = await changeOf(rest, deps)
  const pathOf = pathsIn(served)
  const apiVersion = apiVersionOf(served.info)
  let sent: ReturnType<AdmittedForm['sent']>
  const { object } = await deps.objects.update({ ...write, form: admittedScale(served, view, () => sent) }, (stored) => {
    const old = toServed(served, stored)
    const entries = old.metadata.managedFields ?? []
    const present = scaleOf(view, old)
    setEntries(present, scaleEntries(entries, pathOf))
    const isUnset = view.replicas(old) === undefined
    if (isUnset) present.spec = { replicas: unsetReplicas }
    const next = change(present)
    if (isUnset && next.spec?.replicas === unsetReplicas)
      throw badRequest(`the spec replicas field ${JSON.stringify(served.scale?.specReplicasPath)} cannot be empty`)
    sent = { object: next, oldObject: present }
    const object = withReplicas(served, view, old, next)
    if (info.verb === 'patch') {
      // As upstream, a patch of a custom resource's Scale ignores the UID.
      if (served.info.typeId === 'custom') object.metadata.uid = old.metadata.uid as string
      assertUid({ group: served.info.group, resource: `${served.info.resource}/scale` }, object, old)
    }
    const untracked = entries.length === 0 && !next.metadata.managedFields?.length
    setEntries(object, untracked ? [] : parentEntries(entries, next.metadata.managedFields ?? [], pathOf, apiVersion), old)
    return toStored(served, object)
  })
  answer(scaleOf(view, toServed(served, object)))
}

/** Admission sees the Scale instead of its parent object. */
function admittedScale(served: ServedResource, view: ScaleView, sent: AdmittedForm['sent']): AdmittedForm {
  return {
    kind: scaleKind,
    sent,
    of: (object) => scaleOf(view, toServed(served, object)),
    into(object, { spec }: Scalable) {
      const inServed = toServed(served, object)
      if ((spec?.replicas ?? 0) === (view.replicas(inServed) ?? 0)) return
      view.setReplicas(inServed, spec?.replicas ?? 0)
      Object.assign(object, toStored(served, inServed))
    },
  }
}

/** Computes the new Scale from the current one, whose managedFields use the Scale's paths. It can be called several times. */
type Change = (present: Scalable) => Scalable

async function changeOf(rest: RestRequest, deps: RestDeps): Promise<Change> {
  const { info, request, warnings } = rest
  if (info.verb === 'update') return replaced(rest, deps)
  const type = (request.credentials.header('content-type') ?? '').split(';')[0]?.trim() ?? ''
  if (type === applyType) return applied(rest, deps)
  const warn = (message: string) => warnings.push(message)
  assertNotForced(request.query)
  const isCustom = rest.served.info.typeId === 'custom'
  if (isCustom && (type === strategicType || !Object.hasOwn(patchers, type))) throw noStrategicMerge()
  const patcher = patcherOf(type)
  const validation = fieldValidationOf(request.query, info.verb)
  const bytes = await request.body()
  const patch = lazily(() => readPatch(bytes, type))
  const writer = fieldWriter(rest, deps)
  const patched = (scale: JsonValue) => {
    const { value, twice } = patch()
    const next = applyPatch(patcher, scaleKind, scale, value)
    return decodePatched({ type, patch: value, patched: next }, () => decodeScale(next, validation, warn, twice))
  }
  return (present) => {
    const wanted = patched(present as unknown as JsonValue)
    bindName(rest, wanted)
    trackScale(wanted, present, writer)
    return wanted
  }
}

/** Handles PUT. The body is decoded before the current object is read. */
async function replaced(rest: RestRequest, deps: RestDeps): Promise<Change> {
  const { info, request, warnings } = rest
  const validation = fieldValidationOf(request.query, info.verb)
  const writer = fieldWriter(rest, deps)
  const twice: string[] = []
  const sent = parseBody(await request.body(), request.credentials.header('content-type'), { twice, kind: 'Scale' })
  const wanted = decodeScale(sent, validation, (message) => warnings.push(message), twice)
  bindName(rest, wanted)
  return (present) => {
    assertUid(rest.served.info, wanted, present)
    const next = cloneJson(wanted)
    trackScale(next, present, writer)
    return next
  }
}

async function applied(rest: RestRequest, deps: RestDeps): Promise<Change> {
  const request = await applyRequest(rest, deps)
  // For a custom resource, Kubernetes accepts only an apply that shares the current replicas with their owner.
  const isCustom = rest.served.info.typeId === 'custom'
  const unsupported = () =>
    badRequest('server-side apply cannot change the scale of a custom resource; use an update or another patch type')
  return (present) => {
    // Check the kind only here, so that NotFound takes precedence.
    assertKind(request.configuration, { apiVersion: scaleVersion, kind: 'Scale' })
    if (isCustom && !present.metadata.managedFields) throw unsupported()
    const result = decodeScale(applyScale(request, present) as unknown as JsonValue, 'Ignore', () => undefined)
    request.checkDuplicates()
    bindName(rest, result)
    if (isCustom && result.spec?.replicas !== present.spec?.replicas) throw unsupported()
    return result
  }
}

const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale' }

function decodeScale(
  value: JsonValue,
  validation: FieldValidation,
  warn: (message: string) => void,
  twice: readonly string[] = [],
): Scalable {
  const codec = kindCodec(scaleKind)
  if (!codec) throw new Error('assertion failed: no Scale')
  return decodeObject({ info: scaleKind, codec }, value, validation, warn, twice)
}

/** Returns the managedFields path of the replicas field in each version. */
function pathsIn({ info, stored }: ServedResource): ReplicasPath {
  return (apiVersion) => {
    const version = (stored.defined ?? stored.versions).get(apiVersion)
    if (!version) return undefined
    if (info.typeId !== 'custom') return replicasInScale
    return version.scale ? (parseJsonPath(version.scale.specReplicasPath).names ?? []).map((name) => `f:${name}`) : []
  }
}

function withReplicas({ info, codec, stored }: ServedResource, view: ScaleView, old: UnknownObject, scale: Scalable): UnknownObject {
  const replicas = scale.spec?.replicas ?? 0
  // A custom resource's replicas are validated later, with its schema.
  if (info.typeId !== 'custom') {
    const errors = new FieldErrors()
    errors.nonNegative('spec.replicas', replicas)
    if (errors.count > 0) throw invalid(scaleKind, old.metadata.name ?? '', errors.list)
  }
  const object = copyObject(old)
  view.setReplicas(object, replicas)
  // The parent of the replicas can be new and have defaults. With several versions, the storage version's defaults are applied later.
  if (stored.defined?.size === 1) codec.applyDefaults(object)
  const { uid, resourceVersion } = scale.metadata
  // A custom resource allows no unconditional update, but its Scale can omit the resourceVersion.
  const fallback = info.typeId === 'custom' ? old.metadata.resourceVersion : ''
  object.metadata = { ...object.metadata, ...(uid ? { uid } : {}), resourceVersion: resourceVersion || fallback }
  return object
}

function scaleOf(view: ScaleView, object: UnknownObject): Scalable {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata
  const replicas = view.replicas(object)
  const selector = view.selector(object)
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp } as ObjectMeta,
    spec: { ...(replicas ? { replicas } : {}) },
    status: { replicas: view.statusReplicas(object) ?? 0, ...(selector ? { selector } : {}) },
  }
}

/** Accessors for the fields of a kind that its Scale exposes. */
interface ScaleView {
  replicas(object: UnknownObject): number | undefined
  setReplicas(object: UnknownObject, replicas: number): void
  statusReplicas(object: UnknownObject): number | undefined
  selector(object: UnknownObject): string
}

const builtin: ScaleView = {
  replicas: ({ spec }: Scalable) => spec?.replicas ?? 0,
  setReplicas(object: Scalable, replicas) {
    object.spec = { ...object.spec, replicas }
  },
  statusReplicas: ({ status }: Scalable) => status?.replicas,
  selector({ spec }: Scalable) {
    const selector = spec?.selector
    if (!selector) return ''
    return 'matchLabels' in selector || 'matchExpressions' in selector
      ? labelSelectorOf(selector as LabelSelector).text
      : selectorOfLabels(selector as Record<string, string>).text
  },
}

function viewOf({ scale }: ServedResource): ScaleView {
  if (!scale) return builtin
  const replicas = parseJsonPath(scale.specReplicasPath)
  const status = parseJsonPath(scale.statusReplicasPath)
  const selector = scale.labelSelectorPath ? parseJsonPath(scale.labelSelectorPath) : undefined
  const numberAt = (path: JsonPath, object: UnknownObject) => path.find(object).find((value) => typeof value === 'number')
  return {
    replicas: (object) => numberAt(replicas, object),
    setReplicas(object, value) {
      const names = [...(replicas.names ?? [])]
      const last = names.pop()
      if (last === undefined) return
      // The CRD chooses the names. Following inherited ones, such as "__proto__", would write into Object.prototype.
      let at = object as unknown as JsonObject
      for (const name of names) {
        if (!Object.hasOwn(at, name) || at[name] === null) setMember(at, name, {})
        at = at[name] as JsonObject
      }
      setMember(at, last, value)
    },
    statusReplicas: (object) => numberAt(status, object),
    selector: (object) => {
      const [text] = selector?.find(object) ?? []
      return typeof text === 'string' ? text : ''
    },
  }
}
