/**
 * Reads Kustomize directories. Quorate follows a kustomization that only lists local resources, such as Kubebuilder's `config/crd`, so
 * that tests need no binary for it. Kustomize itself builds every other one.
 */
import { existsSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { spawnSync } from '../../base/node/child-process.js'
import { readTextFile } from '../../base/node/text-file.js'
import { isRecord } from '../../base/record.js'
import { inputBudget } from '../../base/node/heap.js'

export const kustomizationNames = ['kustomization.yaml', 'kustomization.yml', 'Kustomization']

/** These fields change no object. `configurations` only adjusts the transformers that other fields enable. */
const plainFields = new Set(['apiVersion', 'kind', 'metadata', 'resources', 'bases', 'configurations'])
const builders = [
  ['kustomize', 'build'],
  ['kubectl', 'kustomize'],
] as const
const buildTimeoutMs = 120_000
const outputMaxBytes = 64 * 2 ** 20

/** A kustomization yields either the absolute paths of its resources, or the YAML that Kustomize has built. */
export type Kustomized = { readonly paths: readonly string[] } | { readonly yaml: string }

/** Returns the path of a directory's kustomization file, if it has one. */
export function kustomizationIn(directory: string): string | undefined {
  return kustomizationNames.map((name) => join(directory, name)).find((file) => existsSync(file))
}

function parseKustomization(file: string): Readonly<Record<string, unknown>> {
  const kustomization = parseYamlFile(readTextFile(file), file, inputBudget(file)) ?? {}
  if (!isRecord(kustomization)) throw new TypeError(`${file} is not a kustomization: it must be a map with fields such as resources`)
  return kustomization
}

/** Returns the absolute paths of the patches of a kustomization, which can look like complete objects. */
export function patchFilesOf(file: string): string[] {
  const { patches, patchesStrategicMerge } = parseKustomization(file)
  return [patches, patchesStrategicMerge]
    .flat()
    .map((patch) => (isRecord(patch) ? patch.path : patch))
    .flatMap((path) => (typeof path === 'string' ? resolve(dirname(file), path) : []))
}

/** Returns the absolute paths of the local resources, components and patches of a kustomization, and of those that it includes. */
export function inputsOf(file: string, inputs: Set<string> = new Set()): string[] {
  const { resources, bases, components } = parseKustomization(file)
  const listed = [resources, bases, components].flat().flatMap((entry) => (typeof entry === 'string' ? resolve(dirname(file), entry) : []))
  for (const path of [...listed, ...patchFilesOf(file)].filter((each) => !inputs.has(each))) {
    inputs.add(path)
    const included = kustomizationIn(path)
    if (included) inputsOf(included, inputs)
  }
  return [...inputs]
}

/**
 * Returns the files of a Component that only lists resources and patches, as the one of `--write-fixes` does. Kustomize cannot build it
 * without the objects that it changes. Returns undefined for any other path.
 */
export function componentFilesOf(path: string): string[] | undefined {
  const file = kustomizationNames.includes(basename(path)) ? path : kustomizationIn(path)
  if (!file || !existsSync(file)) return undefined
  const { apiVersion: _version, metadata: _metadata, kind, resources, patches, ...others } = parseKustomization(file)
  const isPlain = (patch: unknown): boolean => isRecord(patch) && Object.keys(patch).join() === 'path'
  if (kind !== 'Component' || Object.keys(others).length > 0 || ![patches ?? []].flat().every(isPlain)) return undefined
  return [...[resources ?? []].flat().map((entry) => resolve(dirname(file), String(entry))), ...patchFilesOf(file)]
}

export function readKustomization(file: string): Kustomized {
  const kustomization = parseKustomization(file)
  const isSet = (value: unknown): boolean => value !== null && !(Array.isArray(value) && value.length === 0)
  const field = Object.keys(kustomization).find((key) => !plainFields.has(key) && isSet(kustomization[key]))
  if (field) return { yaml: build(file, `uses ${field}`) }
  const entries = [kustomization.resources ?? [], kustomization.bases ?? []].flat().map(String)
  const remote = entries.find((entry) => !existsSync(resolve(dirname(file), entry)))
  if (remote !== undefined) return { yaml: build(file, `lists ${remote}, which is not a local file or directory`) }
  return { paths: entries.map((entry) => resolve(dirname(file), entry)) }
}

function build(file: string, reason: string): string {
  for (const [binary, command] of builders) {
    const { error, status, stdout, stderr } = spawnSync(binary, [command, resolve(dirname(file))], {
      encoding: 'utf8',
      timeout: buildTimeoutMs,
      maxBuffer: outputMaxBytes,
    })
    if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') continue
    if (status === 0) return stdout
    throw new Error(`${binary} cannot build ${file}: ${error?.message ?? stderr.trim()}`)
  }
  throw new Error(`${file} ${reason}, so it needs Kustomize. Install kustomize or kubectl in your PATH, or apply the built YAML.`)
}
