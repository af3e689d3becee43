/**
 * Implements kubeadm's `--patches DIRECTORY`. Files are named TARGET[SUFFIX][+TYPE].yaml or .json, and are applied in name order. TYPE is
 * strategic (the default), merge or json. A file may hold several patches.
 */
import { isStringInSchema } from '../../api/codec/yaml/string-fields.js'
import { parseYamlDocuments, type TypedWord } from '../../api/codec/yaml/yaml-file.js'
import type { JsonValue } from '../../api/object.js'
import { jsonPatch } from '../../api/patch/json-patch.js'
import { mergePatch } from '../../api/patch/merge-patch.js'
import { strategicMergePatch } from '../../api/patch/strategic-merge.js'
import type { StructSchema } from '../../api/schema/schema.js'
import { kindCodec } from '../../api/scheme.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import { type InputBudget, InputTooLargeError } from '../../base/input-budget.js'
import { inputBudget } from '../../base/node/heap.js'
import { isStringInKind } from '../config/documents.js'
import type { NodeFiles } from '../machine/node-files.js'

export const patchTargets = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubeletconfiguration',
  'corednsdeployment',
  'kubeproxydaemonset',
] as const
export type PatchTarget = (typeof patchTargets)[number]

type PatchType = 'strategic' | 'merge' | 'json'

interface FilePatch {
  readonly file: string
  readonly target: PatchTarget
  readonly type: PatchType
  readonly patches: readonly JsonValue[]
}

export interface PatchSet {
  /** The targets that have at least one patch. */
  readonly targets: ReadonlySet<PatchTarget>
  /** Returns the patched object. Throws QuorateError BadPatch, which names the file that cannot be applied. */
  apply<T extends object>(target: PatchTarget, object: T): T
}

/** No target is a prefix of another, so the order of the alternatives does not matter. */
const filePattern = new RegExp(`^(${patchTargets.join('|')})([^.+]*)(?:\\+(strategic|merge|json))?\\.(yaml|json)$`)

/** Throws QuorateError BadPatch if a file has an invalid name or cannot be parsed. */
export function readPatches(files: NodeFiles, directory: string): PatchSet {
  if (files.kind(directory) !== 'directory') throw bad(directory, 'is not a directory')
  const budget = inputBudget(directory)
  const all = files
    .list(directory)
    .toSorted()
    .map((name) => readPatch(files, `${directory}/${name}`, name, budget))
  return {
    targets: new Set(all.map(({ target }) => target)),
    apply<T extends object>(target: PatchTarget, object: T): T {
      let value = object as unknown as JsonValue
      for (const each of all) if (each.target === target) value = applied(each, value)
      return value as unknown as T
    },
  }
}

function readPatch(files: NodeFiles, path: string, name: string, budget: InputBudget): FilePatch {
  const [, target, , type = 'strategic'] = filePattern.exec(name) ?? []
  if (target === undefined)
    throw bad(
      path,
      `is not a valid patch file name: expected TARGET[SUFFIX][+strategic|+merge|+json].yaml, where TARGET is one of ${patchTargets.join(', ')}`,
    )
  const patch = { file: path, target: target as PatchTarget, type: type as PatchType }
  try {
    return {
      ...patch,
      patches: parseYamlDocuments(files.read(path) ?? '', path, { ...budget, isString: (word) => patchesString(patch, word) }),
    }
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    throw bad(path, `cannot be parsed: ${messageOf(error).replace(`${path}: `, '')}`)
  }
}

/** Returns whether a word of a patch ends up in a string field of the target. */
function patchesString({ target, type }: Pick<FilePatch, 'target' | 'type'>, word: TypedWord): boolean {
  let { path } = word
  if (type === 'json') {
    const [index = 0, , ...inValue] = path
    const operation: unknown = Array.isArray(word.document) ? word.document[Number(index)] : undefined
    if (!isRecord(operation)) return false
    path = [...String(operation.path).split('/').slice(1), ...inValue]
  }
  const schema = schemaOf(target)
  return schema ? isStringInSchema(schema, { path, value: word.value }) : isStringInKind('KubeletConfiguration', path)
}

function applied({ file, target, type, patches }: FilePatch, object: JsonValue): JsonValue {
  const schema = schemaOf(target)
  try {
    return patches.reduce<JsonValue>((value, patch) => {
      if (type === 'json') return jsonPatch(value, patch)
      return type === 'merge' || !schema ? mergePatch(value, patch) : strategicMergePatch(schema, value, patch)
    }, object)
  } catch (error) {
    throw bad(file, `cannot be applied: ${messageOf(error)}`)
  }
}

/** The lists in a KubeletConfiguration have no merge keys, so its strategic merge patches are plain merge patches. */
function schemaOf(target: PatchTarget): StructSchema | undefined {
  if (target === 'kubeletconfiguration') return undefined
  if (target === 'corednsdeployment') return kindCodec({ group: 'apps', version: 'v1', kind: 'Deployment' })?.schema
  if (target === 'kubeproxydaemonset') return kindCodec({ group: 'apps', version: 'v1', kind: 'DaemonSet' })?.schema
  return kindCodec({ group: '', version: 'v1', kind: 'Pod' })?.schema
}

function bad(path: string, what: string): QuorateError {
  return new QuorateError('BadPatch', `${path} ${what}`, {
    remedy: 'Fix the patches in the --patches directory, then run the command again. This patch was not applied.',
  })
}
