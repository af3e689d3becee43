/**
 * Merges the sources of a kubelet's configuration. Each overrides the ones before it: the defaults, the --config file, the drop-ins of
 * --config-dir in name order (KEP-3983), and the flags. Without --config, the laxer defaults of the flags apply.
 */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { parseDurationMs } from '../../base/duration.js'
import { aggregateText, messageOf, QuorateError } from '../../base/errors.js'
import type { Taint } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import { FlagError, type FlagDefinition, type Flags } from '../../component-base/flags/flags.js'
import { type Violation, violationsOf } from '../../kubelet/configuration/constraints.js'
import type { Field } from '../../kubelet/configuration/fields.js'
import { flagPaths, type KubeletConfiguration, kubeletFields } from '../../kubelet/configuration/kubelet-fields.js'
import { type Document, isStringField, merged, readFields, withPath } from '../../kubelet/configuration/read.js'
import { validateKubeletConfiguration } from '../../kubelet/configuration/validate.js'
import { parseFlagPath } from '../../component-base/flags/flag-files.js'
import { parseBool } from '../../base/parse-bool.js'
import { withPrefix } from './with-prefix.js'

export interface ReadConfiguration {
  readonly configuration: KubeletConfiguration
  /** The complete configuration as a document, for /configz. */
  readonly document: Document
  /** The fields that the files set. */
  readonly given: Document
  /** The rules of Kubernetes that the configuration breaks, but with which the kubelet can run. */
  readonly violations: readonly Violation[]
}

const apiVersion = 'kubelet.config.k8s.io/v1beta1'
const kind = 'KubeletConfiguration'

export interface ReadOptions {
  readonly flags: Flags
  readonly definitions: readonly FlagDefinition[]
  readonly resolvePath: (path: string) => string
}

export function readKubeletConfiguration({ flags, definitions, resolvePath }: ReadOptions): ReadConfiguration {
  const file = flags.string('config')
  const directory = flags.string('config-dir')
  if (directory !== '' && file === '')
    throw new FlagError('--config is required with --config-dir', 'Specify the base file that the drop-in files override.')
  let document: Document = file === '' ? laxDefaults : readDocument('config', resolvePath(file))
  for (const dropIn of directory === '' ? [] : dropIns(resolvePath(directory)))
    document = merged(document, readDocument('config-dir', dropIn))
  const given = file === '' ? {} : document
  const { configuration, errors, violations, ...read } = readWithFlags(document, flags, definitions)
  if (errors.length > 0)
    throw new QuorateError('BadConfiguration', `failed to validate kubelet configuration, error: ${aggregateText(errors)}`)
  return { configuration, document: { apiVersion, kind, ...read.document }, given, violations }
}

/** Returns all reasons why the kubelet of Kubernetes rejects a document with these flags. Throws as `readWithFlags` does. */
export function configurationErrors(base: Document, flags: Flags, definitions: readonly FlagDefinition[]): string[] {
  const { errors, violations } = readWithFlags(base, flags, definitions)
  return [...errors, ...violations.map(({ field, rule }) => `invalid configuration: ${field} ${rule}`)]
}

/** Applies the flags and the defaults to a document, and validates the result. Throws FlagError for a flag value that it cannot parse. */
function readWithFlags(
  base: Document,
  flags: Flags,
  definitions: readonly FlagDefinition[],
): Omit<ReadConfiguration, 'given'> & { errors: readonly string[] } {
  const document = withFlags(base, flags, definitions)
  const read = readFields(kubeletFields, withDefaultPulls(withDefaultEvictions(document)))
  const configuration = read.values as unknown as KubeletConfiguration
  const errors = [...read.errors, ...(read.errors.length === 0 ? validateKubeletConfiguration(configuration) : [])]
  return { configuration, document: read.document, errors, violations: violationsOf(configuration, document) }
}

/** Applies the flags to a document. As upstream, a flag replaces a whole map, except that of the feature gates. */
export function withFlags(base: Document, flags: Flags, definitions: readonly FlagDefinition[]): Document {
  const fields: Readonly<Record<string, Field>> = kubeletFields
  const isMap = (document: Document): boolean => Object.keys(document).some((name) => fields[name]?.kind === 'map')
  return flagDocuments(flags, definitions).reduce(
    (all, { document }) => (isMap(document) ? Object.assign({}, all, document) : merged(all, document)),
    base,
  )
}

/** Returns a document with one field for each given flag that stands for a field. Throws as `readWithFlags` does. */
export function flagDocuments(flags: Flags, definitions: readonly FlagDefinition[]): { flag: string; document: Document }[] {
  return [...fieldsOfFlags(definitions)]
    .filter(([flag]) => flags.has(flag))
    .map(([flag, path, field]) => ({ flag, document: withPath({}, path, flagValue(flags, flag, field)) }))
}

/** The defaults without a file, which keep old command lines working (upstream's applyLegacyDefaults). */
const laxDefaults: Document = {
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
  readOnlyPort: 10_255,
}

function readDocument(flag: string, file: string): Document {
  const parse = (text: string): Document => {
    const parsed = parseYamlFile(text, file, { isString: ({ path }) => isStringField(kubeletFields, path) })
    const { apiVersion: version, kind: found, ...document }: Document = isRecord(parsed) ? parsed : {}
    if (found !== kind || version !== apiVersion) throw new Error(`the file must have kind ${kind} and apiVersion ${apiVersion}`)
    const unknown = readFields(kubeletFields, document).errors
    if (unknown.length > 0) throw new Error(`strict decoding error: ${unknown.join(', ')}`)
    return document
  }
  return withPrefix(`failed to load kubelet config file, path: ${file}, error`, () => parseFlagPath(flag, file, parse))
}

/** Returns all .conf files under the directory, sorted by path. */
function dropIns(directory: string): string[] {
  try {
    return readdirSync(directory, { withFileTypes: true, recursive: true })
      .filter((entry) => entry.isFile() && entry.name.endsWith('.conf'))
      .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
      .sort()
  } catch (error) {
    throw new QuorateError('FileUnreadable', `--config-dir: cannot list ${directory}: ${messageOf(error)}`, {
      cause: error,
      remedy: 'Check that the directory exists and that this user can read it.',
    })
  }
}

function withDefaultEvictions(document: Document): Document {
  const own = document.evictionHard
  if (document.mergeDefaultEvictionSettings !== true || typeof own !== 'object' || own === null) return document
  return { ...document, evictionHard: { ...kubeletFields.evictionHard.default, ...own } }
}

/** A limit of several parallel pulls changes the default of serializeImagePulls. */
function withDefaultPulls(document: Document): Document {
  return Number(document.maxParallelImagePulls) > 1 ? { ...document, serializeImagePulls: document.serializeImagePulls ?? false } : document
}

/** Yields each flag with the path of its field. The path comes from `flagPaths`, or is the flag's name in camel case. */
function* fieldsOfFlags(definitions: readonly FlagDefinition[]): Iterable<readonly [flag: string, path: string, field: Field]> {
  for (const { name } of definitions) {
    const path = flagPaths[name] ?? name.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
    const field = path
      .split('.')
      .reduce<Field | undefined>((at, key) => (at?.kind === 'group' ? at.fields[key] : undefined), { kind: 'group', fields: kubeletFields })
    if (field) yield [name, path, field]
  }
}

function flagValue(flags: Flags, flag: string, field: Field): unknown {
  switch (field.kind) {
    case 'bool':
      return flags.bool(flag)
    case 'number':
      return flags.int(flag)
    case 'texts':
      return flags.list(flag)
    case 'map':
      return Object.fromEntries(flags.list(flag).map((pair) => pairOf(flag, pair)))
    case 'any':
      if (flag === 'feature-gates') return Object.fromEntries(flags.list(flag).map(gateOf))
      return flag === 'register-with-taints' ? flags.list(flag).map(taintOf) : flags.string(flag)
    case 'duration':
      if (parseDurationMs(flags.string(flag)) === undefined) throw new FlagError(`--${flag}: invalid duration`)
      return flags.string(flag)
    default:
      return flags.string(flag)
  }
}

function gateOf(text: string): [string, boolean] {
  const [name, value] = pairOf('feature-gates', text)
  return [name, parseBool(value) === true]
}

/** Splits an eviction threshold such as "memory.available<100Mi", or a pair such as "cpu=100m". */
function pairOf(flag: string, pair: string): [string, string] {
  const at = pair.search(/[=<]/)
  if (at <= 0)
    throw new FlagError(
      `--${flag}: invalid entry "${pair}"`,
      'Write each entry as NAME=VALUE, or as SIGNAL<VALUE for an eviction threshold.',
    )
  return [pair.slice(0, at).trim(), pair.slice(at + 1).trim()]
}

const effects = new Set(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])

/** "key=value:Effect" or "key:Effect". */
export function taintOf(text: string): Taint {
  const colon = text.lastIndexOf(':')
  const [key = '', value] = text.slice(0, colon).split('=')
  const effect = text.slice(colon + 1)
  if (colon <= 0 || key === '' || !effects.has(effect)) throw new FlagError(`invalid taint spec: ${text}`)
  return { key, ...(value ? { value } : {}), effect: effect as Taint['effect'] }
}
