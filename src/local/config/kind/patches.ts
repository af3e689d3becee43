/** Splits the kubeadm patches of a kind configuration into fields, so that each field can be honored or reported on its own. */
import { parseYamlDocuments } from '../../../api/codec/yaml/yaml-file.js'
import type { JsonValue } from '../../../api/object.js'
import { mergePatch } from '../../../api/patch/merge-patch.js'
import { messageOf } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { InputTooLargeError } from '../../../base/input-budget.js'
import { type Document, withPath } from '../../../kubelet/configuration/read.js'
import type { Arg } from '../layout/settings.js'
import type { Patched } from './config-file.js'
import { asInKind } from './impacts.js'
import { generatedDocument, versionMismatch } from './kubeadm-documents.js'
import type { Review } from './review.js'

export interface PatchField {
  /** The kind of the patched document, such as ClusterConfiguration. */
  readonly kind: string
  /** The path in that document, such as apiServer.extraArgs. */
  readonly path: string
  /** null removes the value of an earlier patch. */
  readonly value: unknown
  /** The place in the file, for messages. */
  readonly field: string
  /** The API version of a merge patch. */
  readonly apiVersion?: unknown
}

export interface PatchedArg extends Arg {
  readonly field: string
}

const olderVersion = 'kubeadm.k8s.io/v1beta3'

/** The fields of these objects are taken one by one. */
const sectionsByKind = {
  cluster: ['apiServer', 'controllerManager', 'scheduler', 'etcd', 'etcd.local', 'dns', 'proxy', 'networking'],
  node: ['nodeRegistration', 'discovery', 'timeouts'],
  kubeProxy: ['clientConnection', 'conntrack', 'detectLocal', 'iptables', 'nftables'],
}
const sections = new Set(Object.values(sectionsByKind).flat())

/** `prefix` is the path of the object that has the patches, with a dot at its end, or empty for the cluster. */
export function patchFields({ kubeadmConfigPatches = [] }: Patched, prefix: string, review: Review): PatchField[] {
  const fields = kubeadmConfigPatches.flatMap((text, index) => {
    const place = `${prefix}kubeadmConfigPatches[${index}]`
    return parsePatch(text, place, review).flatMap((document) => fieldsOf(document, place, review))
  })
  const newer = new Set(fields.flatMap(({ kind, path, apiVersion }) => (apiVersion === 'kubeadm.k8s.io/v1beta4' ? `${kind} ${path}` : [])))
  return fields.flatMap((each) =>
    each.apiVersion === olderVersion && newer.has(`${each.kind} ${each.path}`)
      ? review.ignore(each.field, 'a patch for v1beta4 sets the same field', asInKind)
      : each,
  )
}

/** As in kind, a patch can hold several documents. */
function parsePatch(text: string, place: string, review: Review): Readonly<Record<string, unknown>>[] {
  try {
    const documents = parseYamlDocuments(text, place, {
      ...review.patchBudget,
      isVerbatim: ({ path }) => path.some((key) => key === 'extraArgs' || key === 'kubeletExtraArgs'),
    })
    return documents.flatMap((document: unknown) => (isRecord(document) ? [document] : review.reject(place, 'must be a YAML object')))
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    review.errors.push(messageOf(error))
    return []
  }
}

function fieldsOf(document: Readonly<Record<string, unknown>>, place: string, review: Review): PatchField[] {
  // Older files name the patched document in `metadata`.
  const { kind, apiVersion, metadata: _, ...fields } = document
  if (typeof kind !== 'string') return review.ignore(place, 'it matches no document. Add a kind, such as ClusterConfiguration', asInKind)
  const all = entriesOf(fields).map(([path, value]) => ({ kind, path, value, field: `${place}.${path}` }))
  if (!generatedDocument(kind, {})) return review.ignore(place, `kind writes no ${kind}`, asInKind)
  const isUnpinnedOlder = apiVersion === olderVersion && review.kubeadmVersion === 'v1beta4' && !review.isPinned
  const version = isUnpinnedOlder ? 'v1beta3' : review.kubeadmVersion
  const mismatch = versionMismatch(kind, apiVersion, version)
  if (mismatch) return review.ignore(place, mismatch, asInKind)
  return all.flatMap((each) =>
    apiVersion && version === 'v1beta4' && isFlagsPath(each.path) && isRecord(each.value)
      ? review.ignore(each.field, 'kind skips a map of flags in a patch for v1beta4. List objects with a name and a value', asInKind)
      : { ...each, apiVersion },
  )
}

/** Returns the paths and values of a document's fields. */
export function entriesOf(document: Document, prefix = ''): [path: string, value: unknown][] {
  return Object.entries(document).flatMap(([key, value]): [string, unknown][] =>
    sections.has(prefix + key) && isRecord(value) ? entriesOf(value, `${prefix}${key}.`) : [[prefix + key, value]],
  )
}

/** Returns the document that has these fields. */
export function documentOf(fields: readonly Pick<PatchField, 'path' | 'value'>[]): Document {
  return fields.reduce<Document>((document, { path, value }) => withPath(document, path, value), {})
}

export function isFlagsPath(path: string): boolean {
  return /\.(?:extraArgs|kubeletExtraArgs)$/.test(path)
}

/**
 * Applies the fields of one kind of document in order, as JSON merge patches: maps are merged, null removes a value, and a list replaces
 * the earlier one. kind has other rules for flags and certSANs, so every patch of those stays in the result.
 */
export function mergedFields(fields: readonly PatchField[], { kubeadmVersion }: Review): PatchField[] {
  return fields.reduce<PatchField[]>((earlier, next) => {
    const { path, value } = next
    // Before v1beta4, flags are an ordinary map, which null removes.
    const removesFlags = value === null && isFlagsPath(path) && kubeadmVersion !== 'v1beta4'
    if ((isFlagsPath(path) || path.endsWith('.certSANs')) && !removesFlags) return value === null ? earlier : [...earlier, next]
    const others = earlier.filter((each) => each.path !== path && !each.path.startsWith(`${path}.`))
    if (value === null) return others
    const before = earlier.find((each) => each.path === path)?.value
    return [...others, { ...next, value: mergePatch(before as JsonValue | undefined, value as JsonValue) }]
  }, [])
}

/** Reads the flags of several patches. As in kind, a flag replaces an earlier patch's flag of the same name, or removes it if it has no value. */
export function argsOf(fields: readonly PatchField[], review: Review): PatchedArg[] {
  return fields.reduce<PatchedArg[]>((earlier, { value, field }) => {
    const pairs = pairsOf(value)
    if (!pairs) return [...earlier, ...review.reject(field, 'must map flag names to strings, or list objects with a name and a value')]
    return [
      ...earlier.filter((arg) => !pairs.some(([name]) => name === arg.name)),
      ...pairs.flatMap(([name, text]) => (typeof text === 'string' ? { name, value: text, field: `${field}.${name}` } : [])),
    ]
  }, [])
}

/**
 * kind turns some fields of the file into a flag. Returns the flag of a patch that replaces it. A JSON patch can repeat the flag instead,
 * and the generated one is then still in the list, with an empty value.
 */
export function replacingArg(args: readonly PatchedArg[], name: string): PatchedArg | undefined {
  const named = args.filter((arg) => arg.name === name)
  return named.some(({ value }) => value === '') ? undefined : named[0]
}

/** Flags are a map in kubeadm's v1beta3 and a list in v1beta4. Returns undefined for anything else. */
export function pairsOf(value: unknown): [name: string, text: unknown][] | undefined {
  const entries = Array.isArray(value) ? value.map((item: unknown) => (isRecord(item) ? [item.name, item.value] : [])) : undefined
  const pairs = entries ?? (isRecord(value) ? Object.entries(value) : [[]])
  return pairs.every(([name, text]) => typeof name === 'string' && typeof (text ?? '') === 'string')
    ? (pairs as [string, unknown][])
    : undefined
}
