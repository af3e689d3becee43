import { aggregateText } from '../../../base/errors.js'
import { allContainers } from '../../../api/pods/containers.js'
import { Buffer } from 'node:buffer'
import type { Pod, ServiceAccountTokenProjection, VolumeProjection } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import type { NodeFacts } from '../downward-api/downward-api.js'
import type { FileEntry } from '../files/atomic-writer.js'
import { type FileVolumeHost, fileVolume } from '../files/file-volume.js'
import { configMapFiles, defaultMode, downwardFiles, secretFiles } from '../files/payload.js'
import type { ObjectWatch } from '../objects/object-watch.js'
import type { TokenManager } from '../tokens/token-manager.js'
import type { VolumeRequest, VolumeType } from '../volume-type.js'
import { trustBundle } from './trust-bundles.js'
import type { PodCertificates } from './pod-certificates.js'

/** Projects ServiceAccount tokens, ConfigMaps, Secrets, pod fields and certificates into one volume. */
export interface ProjectedSources {
  readonly objects: ObjectWatch
  readonly tokens: TokenManager
  readonly node: NodeFacts
  readonly client: Client
  readonly certificates: PodCertificates
}

const defaultTokenSeconds = 3_600

export function projectedVolume(host: FileVolumeHost, sources: ProjectedSources): VolumeType {
  const type = fileVolume(host, {
    plugin: 'kubernetes.io/projected',
    inMemory: true,
    handles: ({ volume }) => volume.projected !== undefined,
    async files(request) {
      const { projected } = request.spec.volume
      const mode = projected?.defaultMode ?? defaultMode
      const files = new Map<string, FileEntry>()
      const errors: string[] = []
      for (const [index, source] of (projected?.sources ?? []).entries()) {
        try {
          for (const [path, file] of await filesOf(source, index, request, mode, sources)) files.set(path, file)
        } catch (error) {
          errors.push(error instanceof Error ? error.message : String(error))
        }
      }
      // Match the format of upstream's aggregate errors.
      const distinct = [...new Set(errors)]
      if (distinct.length > 0) throw new Error(aggregateText(distinct))
      return files
    },
  })
  return {
    ...type,
    tearDown(directory) {
      sources.certificates.forget(directory)
      return type.tearDown(directory)
    },
  }
}

async function filesOf(
  { configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle, podCertificate }: VolumeProjection,
  index: number,
  request: VolumeRequest,
  mode: number,
  { objects, tokens, node, client, certificates }: ProjectedSources,
): Promise<ReadonlyMap<string, FileEntry>> {
  const { pod } = request
  const namespace = pod.metadata.namespace ?? ''
  const user = request.spec.volume.projected?.defaultUser
  if (configMap) {
    const { name = '', items, optional = false } = configMap
    const map = await objects.configMap(namespace, name)
    if (!map && !optional) throw new Error(`configmap "${name}" not found`)
    return map ? configMapFiles(map, { ...(items ? { items } : {}), mode, user, optional }) : new Map()
  }
  if (secret) {
    const { name = '', items, optional = false } = secret
    const found = await objects.secret(namespace, name)
    if (!found && !optional) throw new Error(`secret "${name}" not found`)
    return found ? secretFiles(found, { ...(items ? { items } : {}), mode, user, optional }) : new Map()
  }
  if (downwardAPI)
    return downwardFiles(pod, downwardAPI.items ?? [], { mode, user, allocatable: node.allocatable(), hostIps: node.hostIps() })
  if (serviceAccountToken) {
    const token = await tokens.token(tokenWanted(pod, serviceAccountToken))
    return new Map([[serviceAccountToken.path, privateFile(token.token, request, mode, serviceAccountToken.user ?? user)]])
  }
  if (clusterTrustBundle) {
    const bundle = await trustBundle(client, clusterTrustBundle)
    return new Map([[clusterTrustBundle.path, privateFile(bundle, request, mode, clusterTrustBundle.user ?? user)]])
  }
  if (!podCertificate) return new Map()
  const { key, chain } = await certificates.credentials(pod, request.directory, index, podCertificate)
  const { credentialBundlePath, keyPath, certificateChainPath, user: owner = user } = podCertificate
  const files = new Map<string, FileEntry>()
  if (credentialBundlePath) files.set(credentialBundlePath, privateFile(key + chain, request, mode, owner))
  if (keyPath) files.set(keyPath, privateFile(key, request, mode, owner))
  if (certificateChainPath) files.set(certificateChainPath, privateFile(chain, request, mode, owner))
  return files
}

function tokenWanted({ metadata, spec }: Pod, { audience = '', expirationSeconds }: ServiceAccountTokenProjection) {
  return {
    namespace: metadata.namespace ?? '',
    serviceAccount: spec?.serviceAccountName || 'default',
    podName: metadata.name ?? '',
    podUid: metadata.uid ?? '',
    audience,
    expirationSeconds: expirationSeconds ?? defaultTokenSeconds,
  }
}

/** Restricts the file to the given user, the pod's single runAsUser or its fsGroup, if there is one (KEP-2451). */
function privateFile(content: string, { pod, fsGroup }: VolumeRequest, mode: number, user: number | undefined): FileEntry {
  const uid = user ?? onlyUser(pod)
  const data = Buffer.from(content)
  if (uid !== undefined) return { data, mode: 0o600, uid }
  return { data, mode: fsGroup ? 0o600 : mode }
}

/** The user that every container of the pod runs as, when it is the same for all. */
function onlyUser({ spec }: Pod): number | undefined {
  const containers = allContainers(spec)
  const users = new Set(containers.map(({ securityContext }) => securityContext?.runAsUser ?? spec?.securityContext?.runAsUser))
  return users.size === 1 ? [...users][0] : undefined
}
