/** Decodes and validates the files in the staticManifestsDir of an admission plugin. */
import { parseYamlDocuments } from '../../../api/codec/yaml/yaml-file.js'
import type { UnknownObject } from '../../../api/object.js'
import { builtinResources } from '../../../api/registry.js'
import { kindCodec } from '../../../api/scheme.js'
import { invalid } from '../../../api/status.js'
import type { ValidatingWebhookConfiguration } from '../../../api/types/admissionregistration-v1.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import type { KindRules } from '../../../api/validation/kind-rules.js'
import { kindRules } from '../../../api/validation/kinds.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import type { ManifestObjects } from './static-manifests.js'

export interface ManifestFile {
  readonly path: string
  readonly text: string
}

type Document = ReturnType<typeof parseYamlDocuments>[number]

const group = 'admissionregistration.k8s.io'
const nameSuffix = '.static.k8s.io'

/** Returns the objects of the files. `kinds` lists the kinds that the plugin takes. Throws a QuorateError that names the invalid file. */
export function parseManifests(files: readonly ManifestFile[], kinds: readonly string[]): ManifestObjects {
  const served = builtinResources().filter((info) => info.group === group && kinds.includes(info.kind))
  const objects = new Map(served.map(({ resource }) => [resource, [] as UnknownObject[]]))
  const sources = new Map<UnknownObject, string>()
  for (const { path, text } of files) {
    for (const document of parseYamlDocuments(text, path).flatMap(itemsOf)) {
      const { apiVersion, kind } = (document ?? {}) as Partial<UnknownObject>
      const info = served.find((each) => each.kind === kind && apiVersion === `${group}/${each.version}`)
      if (!info) throw rejection(path, `expected ${kinds.join(' or ')} of ${group}/v1, but found ${kind} of ${apiVersion}`)
      const object = decode(document, info, path)
      const others = objects.get(info.resource) ?? []
      if (others.some(({ metadata }) => metadata.name === object.metadata.name)) {
        throw rejection(path, `another ${kind} is also named "${object.metadata.name}"`)
      }
      others.push(object)
      sources.set(object, path)
    }
  }
  const policies = new Set([...sources.keys()].filter(({ kind }) => kind?.endsWith('Policy')).map(({ metadata }) => metadata.name))
  for (const [object, path] of sources) {
    const { policyName } = (object['spec'] ?? {}) as { policyName?: string }
    if (policyName && !policies.has(policyName)) throw rejection(path, `policy "${policyName}" does not exist in the directory`)
  }
  return objects
}

function itemsOf(document: Document): Document[] {
  const { kind, items } = (document ?? {}) as { kind?: unknown; items?: unknown }
  return typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items) ? (items as Document[]) : [document]
}

function decode(document: Document, { kind, version, resource }: ReturnType<typeof builtinResources>[number], path: string): UnknownObject {
  const codec = kindCodec({ group, version, kind })
  if (!codec) throw new Error(`assertion failed: no codec for ${kind}`)
  const unknownFields: string[] = []
  let object: UnknownObject
  try {
    object = codec.decode(document, (field) => unknownFields.push(field))
  } catch (error) {
    throw rejection(path, messageOf(error))
  }
  codec.applyDefaults(object)
  const errors = FieldErrors.collect((found) => {
    for (const field of unknownFields) found.forbidden(field, 'unknown field')
    validateStatic(found, object)
    const rules = kindRules[`${group}/${resource}`] as KindRules<UnknownObject> | undefined
    rules?.create(found, object)
  })
  if (errors.length > 0) throw rejection(path, invalid({ group, kind }, object.metadata.name ?? '', errors).message)
  return object
}

/** A static manifest must work before the API does, so it cannot refer to API objects. */
function validateStatic(errors: FieldErrors, object: UnknownObject): void {
  const { name = '' } = object.metadata
  if (!name.endsWith(nameSuffix)) errors.invalid('metadata.name', name, `must end with "${nameSuffix}"`)
  const spec = (object['spec'] ?? {}) as Readonly<Record<string, unknown>>
  for (const field of ['paramKind', 'paramRef']) if (spec[field]) errors.forbidden(`spec.${field}`, 'not supported for static manifests')
  for (const [index, { clientConfig }] of ((object as ValidatingWebhookConfiguration).webhooks ?? []).entries()) {
    if (clientConfig?.service) errors.forbidden(`webhooks[${index}].clientConfig.service`, 'not supported for static manifests; use url')
  }
}

function rejection(path: string, problem: string): QuorateError {
  return new QuorateError('BadConfiguration', `${path}: ${problem}`, { remedy: 'Fix the manifest, or move it out of the directory.' })
}
