/** Reads the objects that `Cluster.apply` is given. It accepts the files that `kubectl apply` accepts with `-f` or `-k`. */
import { readdirSync, realpathSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseYamlDocuments } from '../../api/codec/yaml/yaml-file.js'
import type { UnknownObject } from '../../api/object.js'
import type { InputBudget } from '../../base/input-budget.js'
import { inputBudget } from '../../base/node/heap.js'
import { decodeWithin, readTextFile } from '../../base/node/text-file.js'
import { warning } from '../../base/warning.js'
import { jsonTextsAt, objectsIn } from '../../copy/read/documents.js'
import { kustomizationIn, kustomizationNames, readKustomization } from '../../copy/read/kustomization.js'
import { warn } from '../warn.js'
import { asKustomizeOutput, checkResources } from './kustomize-rules.js'

/** Manifests are the path or URL of a file or directory, a YAML or JSON string, an object, or a list of those. */
export type Manifests = string | URL | object | readonly (string | URL | object)[]

/** Throws an error that names the source of an object without a kind or a name. */
export function readManifests(manifests: Manifests): UnknownObject[] {
  return readWithin(manifests, inputBudget('the manifests'))
}

function readWithin(manifests: Manifests, budget: InputBudget): UnknownObject[] {
  if (Array.isArray(manifests)) return manifests.flatMap((each) => readWithin(each, budget))
  if (typeof manifests !== 'string' && !(manifests instanceof URL)) return objectsIn(manifests, 'the object', reject)
  const text = manifests instanceof URL ? fileURLToPath(manifests) : manifests
  const isInline = /\n|^\s*\{/.test(text)
  const objects = isInline ? parse(text, 'the YAML string', budget) : readPath(text, [], budget)
  if (objects.length === 0) throw new Error(`${isInline ? 'the YAML string' : text} contains no object`)
  return objects
}

const isDirectory = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true

/** `parents` are the kustomization files that have led to this path. */
function readPath(path: string, parents: readonly string[], budget: InputBudget): UnknownObject[] {
  if (kustomizationNames.includes(basename(path))) return readKustomized(path, parents, budget)
  const onDuplicateKey = parents.length > 0 ? rejectDuplicateKey : warnOfDuplicateKey
  if (!isDirectory(path)) return parse(readTextFile(path, undefined, decodeWithin(budget.memory)), path, budget, onDuplicateKey)
  const kustomization = kustomizationIn(path)
  return kustomization ? readKustomized(kustomization, parents, budget) : filesIn(path).flatMap((file) => readPath(file, parents, budget))
}

function filesIn(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => /\.(ya?ml|json)$/i.test(name) && !/^(kustomization\.|kustomizeconfig\.|\.)/i.test(name))
    .toSorted()
    .map((name) => join(directory, name))
    .filter((file) => !isDirectory(file))
}

function readKustomized(file: string, parents: readonly string[], budget: InputBudget): UnknownObject[] {
  const identity = realpathSync(file)
  if (parents.includes(identity)) throw new Error(`${file} includes itself. Remove the cycle from its resources.`)
  const kustomized = readKustomization(file)
  if ('yaml' in kustomized) return parse(kustomized.yaml, `the output of ${file}`, budget)
  checkResources(file, kustomized.paths)
  const objects = kustomized.paths.flatMap((path) => readPath(path, [...parents, identity], budget))
  return asKustomizeOutput(file, objects)
}

function warnOfDuplicateKey(message: string): void {
  warn(warning(`apply: ${message}. As in kubectl, the last value is used.`, { sameAs: 'kubectl' }))
}

function rejectDuplicateKey(message: string): never {
  return reject(`${message}. Kustomize rejects a repeated key, so remove one of them.`)
}

function parse(text: string, source: string, budget: InputBudget, onDuplicateKey = warnOfDuplicateKey): UnknownObject[] {
  const documents = Array.from(splitJsonStream(text), (part) => parseYamlDocuments(part, source, { ...budget, onDuplicateKey })).flat()
  return documents.flatMap((document, at) =>
    objectsIn(document, documents.length > 1 ? `document ${at + 1} of ${source}` : source, reject, budget.memory),
  )
}

/** Splits JSON objects that follow each other, as jq prints them. Any other text stays in one piece. */
function splitJsonStream(text: string): Iterable<string> {
  let length = 0
  for (const part of jsonTextsAt(text, 0)) length += part.length
  return length === text.trimEnd().length ? jsonTextsAt(text, 0) : [text]
}

function reject(message: string): never {
  throw new TypeError(message)
}
