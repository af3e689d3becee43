/** The kubeconfig format. Every reader of a kubeconfig parses it here. Errors name fields and never show their values. */
import { type Dialect, type Shape, shaped } from '../../api/codec/config-shape.js'
import { parseYamlDocuments, type TypedWord } from '../../api/codec/yaml/yaml-file.js'
import { QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import { InputTooLargeError } from '../../base/input-budget.js'
import { inputBudget } from '../../base/node/heap.js'

function unquotedBoolean(value: unknown): 'must be true or false, without quotes' | undefined {
  return typeof value === 'boolean' ? undefined : 'must be true or false, without quotes'
}

function base64(value: unknown): string | undefined {
  if (typeof value !== 'string') return 'must be a string'
  return /^[\w+/=\s-]*$/.test(value) ? undefined : 'must be base64'
}

/** Base64 data is decoded, and null and empty strings are left out of mappings. Any other null becomes an empty value, as in Go. */
const dialect: Dialect = {
  mappingTerm: 'a mapping',
  mapKeyPath: (path, key) => `${path}.${key}`,
  isOmitted: (value) => value === null || value === '',
  decode(shape, value) {
    if (shape === base64) return Buffer.from(value as string, 'base64').toString()
    if (typeof shape === 'object') return 'list' in shape ? [] : {}
    return value ?? ''
  },
}

/** The decoded value of a field of this shape. The return type of `unquotedBoolean` distinguishes it from `base64`. */
type Value<S> = S extends typeof unquotedBoolean
  ? boolean
  : S extends 'string' | typeof base64
    ? string
    : S extends { readonly list: infer Item }
      ? readonly Value<Item>[]
      : S extends { readonly map: infer Member }
        ? Readonly<Record<string, Value<Member>>>
        : S extends { readonly fields: infer Fields }
          ? { readonly [Key in keyof Fields]?: Value<Fields[Key]> }
          : unknown

const clusterShape = {
  fields: {
    server: 'string',
    'tls-server-name': 'string',
    'insecure-skip-tls-verify': unquotedBoolean,
    'certificate-authority': 'string',
    'certificate-authority-data': base64,
    'proxy-url': 'string',
    'disable-compression': unquotedBoolean,
    extensions: { list: { fields: { name: 'string', extension: 'any' } } },
  },
} as const

const userShape = {
  fields: {
    'client-certificate': 'string',
    'client-certificate-data': base64,
    'client-key': 'string',
    'client-key-data': base64,
    token: 'string',
    tokenFile: 'string',
    username: 'string',
    password: 'string',
    as: 'string',
    'as-uid': 'string',
    'as-groups': { list: 'string' },
    'as-user-extra': { map: { list: 'string' } },
    'auth-provider': { fields: { name: 'string', config: { map: 'string' } } },
    exec: {
      fields: {
        apiVersion: 'string',
        command: 'string',
        args: { list: 'string' },
        env: { list: { fields: { name: 'string', value: 'string' } } },
        installHint: 'string',
        provideClusterInfo: unquotedBoolean,
        interactiveMode: 'string',
      },
    },
  },
} as const

const contextShape = { fields: { cluster: 'string', user: 'string', namespace: 'string' } } as const

export type Cluster = Value<typeof clusterShape>
export type User = Value<typeof userShape>
export type Context = Value<typeof contextShape>

export interface Entry<T> {
  readonly name: string
  /** The file that defines the entry. Relative paths in the entry start from its directory. */
  readonly source: string
  readonly value: T
}

/** One kubeconfig, or several merged. */
export interface Config {
  readonly sources: readonly string[]
  readonly currentContext: string | undefined
  readonly clusters: readonly Entry<Cluster>[]
  readonly users: readonly Entry<User>[]
  readonly contexts: readonly Entry<Context>[]
}

export function badKubeconfig(where: string, problem: string, remedy = 'Correct the kubeconfig, or use another one.'): QuorateError {
  return new QuorateError('BadKubeconfig', `${where}: ${problem}`, { remedy })
}

const booleanFields = new Set<unknown>(['insecure-skip-tls-verify', 'disable-compression', 'provideClusterInfo'])
const isVerbatim = ({ path }: TypedWord): boolean => !booleanFields.has(path.at(-1)) && !path.includes('extension')

/**
 * Returns the unchecked data of a kubeconfig. As in kubectl, only the first document counts, and the last of duplicate keys wins. An
 * unquoted number in a string field keeps its spelling. Throws QuorateError BadKubeconfig.
 */
export function kubeconfigData(content: Uint8Array | string, source: string): Record<string, unknown> {
  let data: unknown
  try {
    data = parseYamlDocuments(content, source, { ...inputBudget(source), onDuplicateKey: () => undefined, isVerbatim })[0] ?? {}
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    throw error instanceof QuorateError ? new QuorateError('BadKubeconfig', error.message, { remedy: error.remedy }) : error
  }
  if (!isRecord(data)) throw badKubeconfig(source, 'the top level is not a mapping')
  if (data.kind && data.kind !== 'Config') throw badKubeconfig(source, 'its kind is not Config')
  return data
}

/** Parses a kubeconfig. An empty file has no entries, and unknown fields are ignored. Throws QuorateError BadKubeconfig. */
export function parseKubeconfig(content: Uint8Array | string, source: string): Config {
  const data = kubeconfigData(content, source)
  const entries = <T>(kind: string, shape: Shape): Entry<T>[] => {
    const list = `${kind}s`
    const listShape: Shape = { list: { fields: { name: 'string', [kind]: shape } } }
    const items = read(data[list], listShape, `${source}: ${list}`) as Record<string, unknown>[]
    const found = items.map((item) => ({ name: (item.name ?? '') as string, source, value: (item[kind] ?? {}) as T }))
    const names = new Set<string>()
    for (const { name } of found) {
      if (names.has(name)) throw badKubeconfig(source, `${list} has two entries named ${JSON.stringify(name)}`, 'Remove or rename one.')
      names.add(name)
    }
    return found
  }
  return {
    sources: [source],
    currentContext: (read(data['current-context'], 'string', `${source}: current-context`) as string) || undefined,
    clusters: entries('cluster', clusterShape),
    users: entries('user', userShape),
    contexts: entries('context', contextShape),
  }
}

function read(value: unknown, shape: Shape, where: string): unknown {
  const result = shaped(shape, value, where, dialect)
  const [error] = result.errors
  if (error) throw badKubeconfig(error.path, error.detail ?? '')
  return result.value
}

/** Merges as kubectl does: the first file that defines a name supplies the whole entry, and the first current-context wins. */
export function mergeConfigs(configs: readonly Config[]): Config {
  return {
    sources: configs.flatMap(({ sources }) => sources),
    currentContext: configs.find(({ currentContext }) => currentContext)?.currentContext,
    clusters: configs.flatMap(({ clusters }) => clusters),
    users: configs.flatMap(({ users }) => users),
    contexts: configs.flatMap(({ contexts }) => contexts),
  }
}

/** Returns the first entry of this name. */
export function entryNamed<T>(entries: readonly Entry<T>[], name = ''): Entry<T> | undefined {
  return entries.find((entry) => entry.name === name)
}

/** Returns the cluster of the current context. A file without a current context, such as cluster-info, gives its first cluster. */
export function currentCluster({ currentContext, contexts, clusters }: Config): Entry<Cluster> | undefined {
  const context = entryNamed(contexts, currentContext)
  return context ? entryNamed(clusters, context.value.cluster) : clusters[0]
}

/** Returns the user of the current context. A file without a current context gives its first user. */
export function currentUser({ currentContext, contexts, users }: Config): Entry<User> | undefined {
  const context = entryNamed(contexts, currentContext)
  return context ? entryNamed(users, context.value.user) : users[0]
}
