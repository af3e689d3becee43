/**
 * Collects the files that a blank host needs before `init`: the PKI, additional static pods, and the files that flags and volumes name. It
 * leaves out the files that `init` issues for one node, because those expire and would tie the backup to one name and address.
 */
import { readFileSync, statSync } from 'node:fs'
import { posix } from 'node:path'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isWithin } from '../../base/is-within.js'
import { isRecord } from '../../base/record.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { caSpecs, isOwn, leaves } from '../certs/specs.js'
import { backupSettingsPath } from '../config/backups.js'
import type { ClusterConfiguration } from '../config/types.js'
import { kubeconfigPath } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { appliedKubeletPath } from '../manifests/applied.js'
import { pathsIn } from '../manifests/container-pod.js'
import { manifestDirectory, manifestPath } from '../manifests/manifests.js'
import { componentUnitPath } from '../service/component-units.js'
import { kubeletCertificateDirectory, kubeletSpec } from '../service/kubelet-service.js'
import { commandWords } from '../upgrade/merge.js'
import { ownKubeletConfiguration } from './configuration.js'
import { patchesDirectory } from './patches.js'

export interface HostFile {
  readonly path: string
  readonly mode: number
  readonly uid: number
  readonly gid: number
  /** Undefined for a directory. */
  readonly content: Buffer | undefined
}

const ownManifests = [...controlPlaneComponents, 'etcd', 'quorate-lb', 'quorate-virtual-ip'].map(manifestPath)
const kubeconfigs = (['admin', 'super-admin', 'kubelet', 'controller-manager', 'scheduler'] as const).map(kubeconfigPath)
/** A volume here belongs to the operating system or holds data. Only the files in it that flags name are taken. */
const systemDirectory =
  /^\/[^/]*$|^\/(proc|sys|dev|run|lib|usr|var\/(run|log|lib\/kubelet)|etc\/(ssl|pki|ca-certificates))(\/|$)|^\/var\/[^/]+$/
/** A larger volume holds data and not configuration. */
const volumeBytesMax = 16 * 2 ** 20
const dataFlags = new Set(['data-dir', 'wal-dir'])
const depthMax = 8

export function collectHostFiles(files: NodeFiles, cluster: ClusterConfiguration): HostFile[] {
  const manifests = files
    .list(manifestDirectory)
    .flatMap((name) => (/^[^.].*\.(yaml|yml|json)$/.test(name) ? `${manifestDirectory}/${name}` : []))
  const pods = manifests.map((path) => pathsOfPod(parseYamlFile(files.read(path) ?? '', path) as Pod | null))
  const left = [...issuedByInit(files, cluster), ...ownManifests, patchesDirectory, backupSettingsPath, '/etc/kubernetes/tmp']
  const logs = pods.flatMap((pod) => pod.logs)
  const isWanted = (path: string): boolean =>
    !left.some((each) => isWithin(path, each)) &&
    !pods.some(({ data }) => data.some((each) => isWithin(path, each))) &&
    !logs.some((log) => isLogFile(path, log))
  const walk = (path: string, depth: number): Found[] => {
    const stat = isWanted(path) ? statSync(files.locate(path), { throwIfNoEntry: false }) : undefined
    if (!stat?.isDirectory()) return stat?.isFile() ? [{ path, bytes: stat.size }] : []
    const inner = depth > 0 ? files.list(path).flatMap((name) => walk(`${path}/${name}`, depth - 1)) : []
    return [{ path, bytes: 0 }, ...inner]
  }
  const volume = (path: string): Found[] => {
    const whole = systemDirectory.test(path) ? undefined : walk(path, depthMax)
    return whole && whole.reduce((sum, { bytes }) => sum + bytes, 0) <= volumeBytesMax ? whole : []
  }
  const named = [...manifests, ...pods.flatMap((pod) => pod.named), ...pathsOfServices(files), ...signedElsewhere(files, cluster)]
  const found = [
    ...walk(posix.resolve(cluster.certificatesDir), depthMax),
    ...pods.flatMap(({ volumes }) => volumes.flatMap(volume)),
    // `init` gets the kubelet's file with its edits, which would otherwise count as generated.
    ...walk(appliedKubeletPath, 0),
    // A volume of the type Directory must exist, even if it only receives logs.
    ...[...logs.map((log) => posix.dirname(log)), ...named].flatMap((path) => walk(path, 0)),
  ]
  return [...new Set(found.map(({ path }) => path))].toSorted().map((path) => readHostFile(files, path))
}

interface Found {
  readonly path: string
  readonly bytes: number
}

/** Host paths of a static pod. */
interface PodPaths {
  readonly volumes: readonly string[]
  /** The files that its flags read. */
  readonly named: readonly string[]
  readonly logs: readonly string[]
  /** The directories of etcd's data. */
  readonly data: readonly string[]
}

function pathsOfPod(pod: Pod | null): PodPaths {
  const hostPaths = new Map(
    pod?.spec?.volumes?.flatMap(({ name, hostPath }) => (hostPath ? [[name, posix.resolve(hostPath.path)] as const] : [])),
  )
  const paths = { volumes: [...hostPaths.values()], named: [] as string[], logs: [] as string[], data: [] as string[] }
  for (const { command = [], args = [], volumeMounts = [] } of pod?.spec?.containers ?? []) {
    const onHost = (path: string): string => {
      const [mount] = volumeMounts
        .filter(({ mountPath }) => isWithin(path, posix.resolve(mountPath)))
        .toSorted((a, b) => b.mountPath.length - a.mountPath.length)
      const root = mount && hostPaths.get(mount.name)
      return root ? posix.join(root, mount.subPath ?? '', posix.relative(mount.mountPath, path)) : path
    }
    for (const word of commandWords([...command, ...args])) {
      const [, log] = /^--(?:audit-log-path|log-outputs)=(\/.+)$/.exec(word) ?? []
      if (log) paths.logs.push(onHost(log))
      else for (const { flag, path } of pathsIn([word])) (dataFlags.has(flag) ? paths.data : paths.named).push(onHost(path))
    }
  }
  return paths
}

/** Rotation inserts a time before the log's extension. */
function isLogFile(path: string, log: string): boolean {
  const { dir, name, ext } = posix.parse(log)
  return path === log || (path.startsWith(`${dir}/${name}-`) && /^\d{4}-/.test(path.slice(`${dir}/${name}-`.length)) && path.includes(ext))
}

/** Returns the files that the kubelet reads, and those of control plane components that are systemd services. */
function pathsOfServices(files: NodeFiles): string[] {
  const extraFlags = kubeletSpec.extraFlags?.path ?? []
  const flagFiles = [kubeletSpec.flags.path, extraFlags, ...controlPlaneComponents.map(componentUnitPath)].flat()
  const words = flagFiles.flatMap((path) => (files.read(path) ?? '').split(/[\s"']+/))
  const { tlsCertFile, tlsPrivateKeyFile, authentication } = ownKubeletConfiguration(files)
  const clientCa = isRecord(authentication) && isRecord(authentication.x509) ? authentication.x509.clientCAFile : undefined
  const configured = [tlsCertFile, tlsPrivateKeyFile, clientCa].filter((path) => typeof path === 'string')
  return [configured, pathsIn(words).flatMap(({ path, isWritten }) => (isWritten ? [] : path))].flat()
}

/** `init` can issue a certificate or a kubeconfig only if it has the key of the CA. */
function issuedByInit(files: NodeFiles, cluster: ClusterConfiguration): string[] {
  const inPki = (name: string): string => posix.resolve(cluster.certificatesDir, name)
  const signers = caSpecs.filter(({ name, file }) => isOwn(name, cluster) && files.exists(inPki(`${file}.key`))).map(({ name }) => name)
  const pairs = leaves
    .filter(({ authority }) => signers.includes(authority))
    .flatMap(({ file }) => [`${file}.crt`, `${file}.key`].map(inPki))
  return [...pairs, ...(signers.includes('ca') ? kubeconfigs : [])]
}

function signedElsewhere(files: NodeFiles, { certificatesDir }: ClusterConfiguration): string[] {
  return files.exists(`${certificatesDir}/ca.key`) ? [] : [...kubeconfigs, `${kubeletCertificateDirectory}/kubelet-client-current.pem`]
}

/** Follows a symbolic link, because its target may not be in the backup. */
function readHostFile(files: NodeFiles, path: string): HostFile {
  const stat = statSync(files.locate(path))
  return {
    path,
    mode: stat.mode & 0o7777,
    uid: stat.uid,
    gid: stat.gid,
    content: stat.isFile() ? readFileSync(files.locate(path)) : undefined,
  }
}
