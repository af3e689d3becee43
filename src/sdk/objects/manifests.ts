/** Reads the objects that `Cluster.apply` is given. It accepts the files that `kubectl apply` accepts with `-f` or `-k`. */
import { readdirSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseYamlDocuments } from '../../api/codec/yaml/yaml-file.js'
import type { UnknownObject } from '../../api/object.js'
import { type InputBudget, InputTooLargeError } from '../../base/input-budget.js'
import { inputBudget } from '../../base/node/heap.js'
import { decodeWithin, readTextFile } from '../../base/node/text-file.js'
import { jsonTextsAt, objectsIn } from '../../copy/read/documents.js'
import {
  KustomizeMissingError,
  kustomizationIn,
  kustomizationNames,
  patchFilesOf,
  readKustomization,
} from '../../copy/read/kustomization.js'
import { warn } from '../warn.js'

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
  if (!isDirectory(path)) return parse(readTextFile(path, undefined, decodeWithin(budget.memory)), path, budget)
  const kustomization = kustomizationIn(path)
  if (!kustomization) return filesIn(path).flatMap((file) => readPath(file, parents, budget))
  try {
    return readKustomized(kustomization, parents, budget)
  } catch (error) {
    if (error instanceof KustomizeMissingError && parents.length === 0) return readWithoutKustomize(kustomization, error, budget)
    throw error
  }
}

/**
 * Returns the objects in the files next to a kustomization, on which programs for earlier releases rely. Throws `missing` if those files
 * cannot stand alone, because all of them are patches or one is not a manifest.
 */
function readWithoutKustomize(kustomization: string, missing: KustomizeMissingError, budget: InputBudget): UnknownObject[] {
  const directory = resolve(dirname(kustomization))
  const files = filesIn(directory)
  const patches = patchFilesOf(kustomization)
  if (files.every((file) => patches.includes(file))) throw missing
  try {
    const objects = files.flatMap((file) => readPath(file, [], budget))
    warn(`apply: the files in ${directory} are applied as they are, without their kustomization. ${missing.message}`)
    return objects
  } catch (cause) {
    if (cause instanceof InputTooLargeError) throw cause
    throw new KustomizeMissingError(missing.message, { cause })
  }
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
  const paths = parents.length === 0 ? withUnlistedFiles(file, kustomized.paths) : kustomized.paths
  return paths.flatMap((path) => readPath(path, [...parents, identity], budget))
}

/** If a kustomization lists only files of its own directory, programs for earlier releases rely on getting all files of that directory. */
function withUnlistedFiles(kustomization: string, listed: readonly string[]): readonly string[] {
  const files = filesIn(resolve(dirname(kustomization)))
  if (!listed.every((path) => files.includes(path))) return listed
  for (const file of files.filter((each) => !listed.includes(each)))
    warn(`apply: ${file} is applied although ${kustomization} does not list it. List the file, or move it to another directory.`)
  return files
}

function parse(text: string, source: string, budget: InputBudget): UnknownObject[] {
  const onDuplicateKey = (message: string): void => warn(`apply: ${message}. As in kubectl, the last value is used.`)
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
