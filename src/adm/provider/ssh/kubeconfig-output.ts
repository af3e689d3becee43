/** Decides which entries of the user's kubeconfig belong to the cluster of a hosts file. The provider changes no others. */
import { hash } from 'node:crypto'
import { checkDefaultOutput } from '../../../base/node/default-output.js'
import { type Cluster, type Config, type Entry, entryNamed, kubeconfigData, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { editKubeconfig } from '../../../client/kubeconfig/edit-text.js'
import { EntryReader, loadKubeconfig } from '../../../client/kubeconfig/files.js'
import type { HostsFile } from './hosts-file.js'
import { type ClusterIdentity, identityOf, isServerOf, sharesCa } from './identity.js'

const adminUser = 'kubernetes-admin'

/** Throws QuorateError FileExists unless the file is missing, or has a cluster on these hosts. */
export function checkKubeconfigOutput(path: string, hosts: HostsFile): void {
  const isEarlierOutput = () => loadKubeconfig(path).clusters.some(({ value }) => isServerOf(hosts, value.server))
  checkDefaultOutput(path, isEarlierOutput, 'To add the cluster to that file, or to choose another one, pass --kubeconfig.')
}

/** Returns the clusters of a kubeconfig whose API is on these hosts. */
export function clustersOn(hosts: HostsFile, { clusters }: Config): ClusterIdentity[] {
  return clusters.filter(({ value }) => isServerOf(hosts, value.server)).map(identityOfEntry)
}

/** Returns a name for the entries of admin.conf if another cluster has one of their own names, and otherwise undefined. */
export function distinctName(existing: Config, admin: Config): string | undefined {
  const [cluster] = admin.clusters
  if (!cluster) return undefined
  const own = identityOfEntry(cluster)
  const isOwn = (name: string | undefined): boolean => {
    const entry = entryNamed(existing.clusters, name)
    return entry !== undefined && isSameCluster(identityOfEntry(entry), own)
  }
  const isUserOwn = (name: string): boolean => {
    const contexts = existing.contexts.filter(({ value }) => value.user === name)
    return contexts.length > 0 && contexts.every(({ value }) => isOwn(value.cluster))
  }
  const isTaken =
    existing.clusters.some(({ name }) => name === cluster.name && !isOwn(name)) ||
    existing.contexts.some(({ name, value }) => entryNamed(admin.contexts, name) && !isOwn(value.cluster)) ||
    existing.users.some(({ name }) => entryNamed(admin.users, name) && !isUserOwn(name))
  const distinct = `${cluster.name}-${hash('sha256', JSON.stringify(own)).slice(0, 8)}`
  return isTaken || isOwn(distinct) ? distinct : undefined
}

/** Returns the text without the administrator's entries for a deleted cluster. An entry stays while another context uses it. */
export function withoutCluster(text: string, source: string, deleted: ClusterIdentity): string {
  const { clusters, contexts, currentContext } = parseKubeconfig(text, source)
  const names = clusters.filter((entry) => isSameCluster(identityOfEntry(entry), deleted)).map(({ name }) => name)
  const removed = contexts.filter(
    ({ value: { cluster = '', user } }) => names.includes(cluster) && [adminUser, cluster].includes(user ?? ''),
  )
  const kept = contexts.filter((context) => !removed.includes(context))
  const unused = (field: 'cluster' | 'user'): (string | undefined)[] =>
    removed.map(({ value }) => value[field]).filter((name) => !kept.some(({ value }) => value[field] === name))
  const removedNames = { contexts: removed.map(({ name }) => name), clusters: unused('cluster'), users: unused('user') }

  const data = kubeconfigData(text, source)
  for (const [list, gone] of Object.entries(removedNames)) {
    const entries = data[list]
    if (Array.isArray(entries)) data[list] = entries.filter((entry: { name?: string } | null) => !gone.includes(entry?.name ?? ''))
  }
  if (removed.some(({ name }) => name === currentContext)) data['current-context'] = ''
  return editKubeconfig(text, data, { source })
}

function isSameCluster(one: ClusterIdentity, other: ClusterIdentity): boolean {
  return one.server === other.server && sharesCa(one, other)
}

function identityOfEntry(entry: Entry<Cluster>): ClusterIdentity {
  const { server, 'certificate-authority-data': data, 'certificate-authority': file } = entry.value
  try {
    return identityOf(server, new EntryReader('cluster', entry).pem('certificate-authority', data, file))
  } catch {
    // An entry whose CA cannot be read counts as another cluster's.
    return identityOf(server, undefined)
  }
}
