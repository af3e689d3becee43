/** Lists the variables, arguments and files that configure a container, each with the object and field that supplies it. */
import { posix } from 'node:path'
import type { Container, KeyToPath, Pod, Volume, VolumeMount } from '../api/types/core-v1.js'

/** A ConfigMap or a Secret. The values of a Secret are never read, and its keys are known only if it has managedFields. */
export interface Store {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly hasUnknownKeys?: boolean
  readonly data: Readonly<Record<string, string | undefined>>
  /** True if a pod refers to it. */
  readonly isUsed: boolean
}

export interface Setting {
  /** The name of a variable, or '' for an argument or a line of a file. */
  readonly name: string
  readonly value: string | undefined
  /** Where it is set, such as "key DB_PORT of ConfigMap shop/settings". */
  readonly source: string
  readonly store?: Store | undefined
}

export interface MountedFile {
  readonly path: string
  readonly source: string
  readonly mount: VolumeMount
  readonly lines: readonly Setting[]
}

export interface Settings {
  readonly pod: Pod
  readonly container: Container
  /** The ConfigMaps and Secrets of the pod's namespace. */
  readonly stores: readonly Store[]
  /** The stores in envFrom. */
  readonly imports: readonly Store[]
  readonly variables: readonly Setting[]
  /** The items of command and args, without the program, whose name starts many of its errors. */
  readonly words: readonly Setting[]
  readonly files: readonly MountedFile[]
  /** The variables, the words and the lines of the files. */
  readonly all: readonly Setting[]
}

/** Larger files hold data, not configuration. */
const linesMax = 1_000
export const lineLengthMax = 1_000

export const keyText = (key: string, { kind, namespace, name }: Store): string => `key ${key} of ${kind} ${namespace}/${name}`

const storeNamed = (stores: readonly Store[], configMap: string | undefined, secret: string | undefined): Store | undefined =>
  stores.find(({ kind, name }) => name === (kind === 'Secret' ? secret : configMap))

export function settingsOf(pod: Pod, container: Container, stores: readonly Store[]): Settings {
  const { env = [], envFrom = [], command = [], args = [], volumeMounts = [] } = container
  const own = env.map(({ name, value, valueFrom }): Setting => {
    const store = storeNamed(stores, valueFrom?.configMapKeyRef?.name, valueFrom?.secretKeyRef?.name)
    const { key = '' } = valueFrom?.configMapKeyRef ?? valueFrom?.secretKeyRef ?? {}
    if (store) return { name, store, value: store.data[key], source: `env[${name}] from ${keyText(key, store)}` }
    return { name, value: valueFrom ? undefined : (value ?? ''), source: `env[${name}]` }
  })
  const imports = envFrom.flatMap(({ configMapRef, secretRef, prefix = '' }) => {
    const store = storeNamed(stores, configMapRef?.name, secretRef?.name)
    return store ? [{ store, prefix }] : []
  })
  const imported = imports.flatMap(({ store, prefix }) =>
    Object.entries(store.data).map(([key, value]) => ({ name: prefix + key, store, value, source: keyText(key, store) })),
  )
  // The last definition of a name counts.
  const variables = [...new Map([...imported, ...own].map((each) => [each.name, each])).values()]
  const words = Object.entries({ command: command.slice(1), args }).flatMap(([field, list]) =>
    list.map((value) => ({ name: '', value, source: `the ${field} of container ${container.name}` })),
  )
  const files = volumeMounts.flatMap((mount) => filesOf(mount, volumeOf(pod, mount), stores))
  const all = [...variables, ...words, ...files.flatMap(({ lines }) => lines)].filter(({ value = '' }) => value.length < lineLengthMax)
  return { pod, container, stores, imports: imports.map(({ store }) => store), variables, words, files, all }
}

export const volumeOf = ({ spec }: Pod, mount: VolumeMount): Volume | undefined => spec?.volumes?.find(({ name }) => name === mount.name)

/** Returns the innermost of the mounts that contain a path. */
export function mountAround(path: string, mounts: readonly VolumeMount[] = []): VolumeMount | undefined {
  const around = mounts.filter(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')))
  return around.sort((a, b) => b.mountPath.length - a.mountPath.length)[0]
}

/** Returns the stores of a volume, each with the keys that it projects. */
export function contentsOf(volume: Volume | undefined, stores: readonly Store[]): { store: Store; items: readonly KeyToPath[] }[] {
  const direct = { configMap: volume?.configMap, secret: { ...volume?.secret, name: volume?.secret?.secretName } }
  return (volume?.projected?.sources ?? [direct]).flatMap(({ configMap, secret }) => {
    const store = storeNamed(stores, configMap?.name, secret?.name)
    return store ? [{ store, items: (configMap ?? secret)?.items ?? Object.keys(store.data).map((key) => ({ key, path: key })) }] : []
  })
}

function filesOf(mount: VolumeMount, volume: Volume | undefined, stores: readonly Store[]): readonly MountedFile[] {
  return contentsOf(volume, stores).flatMap(({ store, items }) =>
    items
      .filter(({ path }) => !mount.subPath || path === mount.subPath)
      .map(({ key, path }) => {
        const source = keyText(key, store)
        const texts = Object.hasOwn(store.data, key) ? (store.data[key]?.split('\n', linesMax) ?? []) : []
        const lines = texts.map((text, at) => ({ name: '', value: text.replace(/^\s*#.*/, ''), source: `line ${at + 1} in ${source}` }))
        return { path: mount.subPath ? mount.mountPath : posix.join(mount.mountPath, path), source, mount, lines }
      }),
  )
}

/** Returns whether the text has the word, other than as a part of a longer word. */
export function hasWord(text: string | undefined, word: string): boolean {
  const parts = text?.split(word) ?? []
  return parts.slice(1).some((after, at) => !/[\w-]$/.test(parts[at] ?? '') && !/^[\w-]/.test(after))
}
