/** Adds a cluster's context to the user's kubeconfig and removes it. Only the entries of that name and current-context change. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { InputTooLargeError } from '../../base/input-budget.js'
import { splitPathList } from '../../base/path-list.js'
import { isRecord } from '../../base/record.js'
import { kubeconfigData } from '../../client/kubeconfig/config.js'
import { changeKubeconfigFile } from '../../client/kubeconfig/edit-file.js'
import { editKubeconfig } from '../../client/kubeconfig/edit-text.js'
import type { Kubeconfig } from '../../pki/kubeconfig.js'

const lists = ['clusters', 'contexts', 'users'] as const
type Data = Record<string, unknown> & { [List in (typeof lists)[number]]?: unknown[] | null }

/** Returns the text with the entries of `added`, and with its current-context unless that is empty. */
export function mergedKubeconfig(text: string, added: Kubeconfig, file: string): string {
  // Existing entries are updated first, so that the user's aliases of a certificate or server follow the new value.
  const existing = parse(text, file)
  for (const list of lists) {
    const entries: readonly { name: string }[] = added[list]
    const updated = existing[list]?.map((item) => updatedEntry(item, entries))
    if (updated) existing[list] = updated
  }
  const updatedText = editKubeconfig(text, existing, { source: file, aliasesFollow: true })

  const found = parse(updatedText, file)
  const data: Data = Object.keys(found).length > 0 ? found : { apiVersion: 'v1', kind: 'Config' }
  for (const list of lists) {
    const missing = added[list].filter(({ name }) => !data[list]?.some((item) => isNamed(item, name)))
    if (missing.length > 0) data[list] = [...(data[list] ?? []), ...missing]
  }
  if (added['current-context']) data['current-context'] = added['current-context']
  return editKubeconfig(updatedText, data, { source: file })
}

/** A context keeps the user's settings, such as its namespace. Clusters and users are replaced: leftovers could override new credentials. */
function updatedEntry(item: unknown, entries: readonly { name: string; context?: object }[]): unknown {
  const entry = entries.find(({ name }) => isNamed(item, name))
  if (!entry || !isRecord(item)) return item
  return { ...item, ...entry, ...(isRecord(item.context) && { context: { ...item.context, ...entry.context } }) }
}

/** Returns the text without the entries of this name and without it as current-context, or undefined if it had neither. */
export function withoutContext(text: string, name: string, file: string): string | undefined {
  const data = parse(text, file)
  for (const list of lists) if (data[list]) data[list] = data[list].filter((item) => !isNamed(item, name))
  if (data['current-context'] === name) data['current-context'] = ''
  const edited = editKubeconfig(text, data, { source: file })
  return edited === text ? undefined : edited
}

const isNamed = (item: unknown, name: string): boolean => isRecord(item) && item.name === name

function parse(text: string, file: string): Data {
  const damaged = (problem: string) =>
    new QuorateError('KubeconfigDamaged', `${file} is not a valid kubeconfig: ${problem}`, {
      remedy: 'The file was left unchanged. Correct it, or choose another file with --kubeconfig.',
    })
  let data: Record<string, unknown>
  try {
    data = kubeconfigData(text, file)
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    throw damaged(messageOf(error).replace(`${file}: `, ''))
  }
  for (const list of lists) if (!Array.isArray(data[list] ?? [])) throw damaged(`${list} is not a list`)
  return data
}

export interface KubeconfigPlace {
  /** The value of --kubeconfig. */
  readonly given: string | undefined
  /** The value of $KUBECONFIG. */
  readonly variable: string | undefined
  readonly listSeparator: string
  readonly home: string
}

/** The files that kubectl reads. */
export function kubeconfigFiles({ given, variable, listSeparator, home }: KubeconfigPlace): string[] {
  if (given !== undefined) return [given]
  const listed = splitPathList(variable ?? '', listSeparator)
  return listed.length > 0 ? listed : [join(home, '.kube', 'config')]
}

/** Returns the file for a new context. As in kind and client-go, it is the first file that exists, or else the last one. */
export function fileForContext(files: readonly string[]): string {
  return files.find((file) => existsSync(file)) ?? (files.at(-1) as string)
}

/** Merges the entries into a file. Returns the previous current context, or '' if there was none. */
export async function mergeKubeconfig(file: string, added: Kubeconfig, clock: Clock): Promise<string> {
  let before: unknown
  await changeKubeconfigFile(file, clock, (text) => {
    before = parse(text, file)['current-context']
    return mergedKubeconfig(text, added, file)
  })
  return typeof before === 'string' ? before : ''
}

/** Sets current-context. Resolves with the context that was current, or ''. */
export async function selectContext(file: string, name: string, clock: Clock): Promise<string> {
  let before: unknown
  await changeKubeconfigFile(file, clock, (text) => {
    const data = parse(text, file)
    before = data['current-context']
    return editKubeconfig(text, { ...data, 'current-context': name }, { source: file })
  })
  return typeof before === 'string' ? before : ''
}

export async function removeContext(file: string, name: string, clock: Clock): Promise<void> {
  if (existsSync(file)) await changeKubeconfigFile(file, clock, (text) => withoutContext(text, name, file))
}

/** Gives the cluster, user and context the same name, so that the kubeconfigs of several clusters can share a file. */
export function renamed(config: Kubeconfig, name: string): Kubeconfig {
  return {
    ...config,
    clusters: config.clusters.map((entry) => ({ ...entry, name })),
    users: config.users.map((entry) => ({ ...entry, name })),
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  }
}
