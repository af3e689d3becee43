/** Reads `containerdConfigPatches` and `containerdConfigPatchesJSON6902` as a list of single settings. */
import { TomlError } from 'smol-toml'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { criPlugin, parseToml } from '../layout/containerd-config.js'
import type { KindConfig } from './config-file.js'
import type { Review } from './review.js'

export interface ContainerdField {
  /** The place in the kind configuration. */
  readonly field: string
  /** The keys in version 2 of containerd's format. */
  readonly path: readonly string[]
  readonly value: unknown
}

/** Returns the settings in the order in which kind applies them. */
export function containerdFields(config: KindConfig, review: Review): ContainerdField[] {
  const { containerdConfigPatches = [], containerdConfigPatchesJSON6902 = [] } = config
  return [
    ...containerdConfigPatches.flatMap((patch, index) => readToml(patch, `containerdConfigPatches[${index}]`, review)),
    ...containerdConfigPatchesJSON6902.flatMap((patch, index) =>
      readOperations(patch, `containerdConfigPatchesJSON6902[${index}]`, review),
    ),
  ].flatMap((each) => inVersion2(each, review))
}

function readToml(patch: string, place: string, review: Review): ContainerdField[] {
  try {
    return fieldsIn(parseToml(patch), [], place)
  } catch (error) {
    if (!(error instanceof TomlError)) throw error
    // The parser's message quotes the patch, which can contain a password.
    return review.reject(place, `line ${error.line} is not valid TOML`)
  }
}

/** The other operations depend on the contents of kind's own config.toml. */
function readOperations(patch: string, place: string, review: Review): ContainerdField[] {
  const operations = parseList(patch, place, review)
  if (!operations) return review.ignore(place, 'it is not a list of JSON Patch operations', changesResult)
  return operations.flatMap((operation, index) => {
    const { op, path, value } = isRecord(operation) ? operation : {}
    const isKey = typeof path === 'string' && path.startsWith('/') && !/\/(-|\d+)(\/|$)/.test(path)
    if ((op !== 'add' && op !== 'replace') || !isKey)
      return review.ignore(`${place}[${index}]`, 'only add and replace are supported, and not within a list', changesResult)
    const keys = path.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))
    return fieldsIn(value, keys.slice(1), place).flatMap((each) => withTomlValue(each, review))
  })
}

function parseList(text: string, place: string, review: Review): unknown[] | undefined {
  try {
    const parsed = parseYamlFile(text, place, review.patchBudget)
    return Array.isArray(parsed) ? parsed : undefined
  } catch (error) {
    if (error instanceof QuorateError) return undefined
    throw error
  }
}

function withTomlValue(setting: ContainerdField, review: Review): ContainerdField | [] {
  const { field, value } = setting
  if (typeof value === 'number') return Number.isSafeInteger(value) ? { ...setting, value: BigInt(value) } : setting
  if (typeof value === 'boolean' || [value].flat().every((item) => typeof item === 'string')) return setting
  return review.ignore(field, 'its value must be a string, a number, a boolean or a list of strings', changesResult)
}

function fieldsIn(value: unknown, path: readonly string[], place: string): ContainerdField[] {
  if (!isRecord(value)) return [{ field: `${place}.${path.join('.')}`, path, value }]
  return Object.entries(value).flatMap(([key, member]) => fieldsIn(member, [...path, key], place))
}

/** Version 3 splits the CRI plugin, and version 1 has short names, which containerd rejects in later versions. */
function inVersion2(setting: ContainerdField, review: Review): ContainerdField | [] {
  const [top, plugin = '', ...rest] = setting.path
  if (top !== 'plugins') return setting
  const isImages = plugin === 'io.containerd.cri.v1.images'
  if (plugin === 'io.containerd.cri.v1.runtime' || (isImages && rest[0] === 'registry'))
    return { ...setting, path: [top, criPlugin, ...rest] }
  if (isImages || plugin.split('.').length < 4)
    return review.ignore(
      setting.field,
      `the nodes use version 2 of containerd's format, with plugin names such as "${criPlugin}"`,
      changesResult,
    )
  return setting
}
