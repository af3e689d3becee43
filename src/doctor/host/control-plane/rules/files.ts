/** Rules for the files that flags name, and for the volumes through which a container reads them. They do not verify certificates. */
import { posix } from 'node:path'
import { nearestWord } from '../../../objects/typos.js'
import { isKubeadmFile } from '../../pki/roles.js'
import { lineOf, prependItem, replaceField } from '../edits.js'
import { expectedFlag } from '../expected.js'
import { containerOf, exists, pathOnHost } from '../instances.js'
import { isWithin, type Manifest, mountOf } from '../manifests.js'
import { type Problem, type Rule, type Site, wrongFlag } from './rule.js'

const inputFlag = /(-file|cafile|certfile|keyfile|config|-certificate|-authority|-key)$/

/** admin.conf is left out, because it works for every component. */
const isKubeadms = (path: string): boolean =>
  isKubeadmFile(path) || /^\/etc\/kubernetes\/(kubelet|scheduler|controller-manager)\.conf$/.test(path)

export const undefinedVolume: Rule = (site) => {
  const manifest = containerOf(site)
  const volumes = manifest?.pod.spec?.volumes?.map(({ name }) => name) ?? []
  const mounts = manifest?.container.volumeMounts?.map(({ name }) => name) ?? []
  const name = mounts.find((each) => !volumes.includes(each))
  if (name === undefined) return undefined
  const unused = volumes.find((each) => !mounts.includes(each))
  return {
    what: `mounts the volume ${name}, which spec.volumes does not define`,
    remedy: unused ? `Mount the volume ${unused} instead.` : `Add a hostPath volume named ${name}, or remove the mount.`,
    edits: [unused && replaceField(site.text, 'name', name, unused, lineOf(site.text, 'volumeMounts:'))],
  }
}

export const missingFile: Rule = async (site) => {
  const isPath = (name: string, value: string) => /^\/[^$,]*$/.test(value) || (value !== '' && site.defaults.flags.has(name))
  const inputs = [...site.flags].filter(([name, value]) => inputFlag.test(name) && name !== 'log-file' && isPath(name, value))
  const problems = await Promise.all(inputs.map(([name, path]) => problemWith(site, name, path)))
  return problems.find(Boolean)
}

async function problemWith(site: Site, name: string, path: string): Promise<Problem | undefined> {
  const { view, isFailing } = site
  const hostPath = pathOnHost(site, path)
  // Most of these files are only listed, because some contain credentials in formats that redact.ts does not know.
  const isPresent = hostPath !== undefined && (await exists(view, hostPath))
  // A kubelet creates an empty file for a FileOrCreate volume with a wrong path.
  const isEmpty = isPresent && site.defaults.flags.has(name) && !(await view.file(hostPath))
  if (isPresent && !isEmpty) return undefined
  // The check of certificates reports kubeadm's own files.
  if (hostPath === path && path === site.defaults.flags.get(name) && isKubeadms(path)) return undefined
  // A file outside the volumes may be part of the image.
  if (hostPath === undefined && !isFailing) return undefined
  const manifest = containerOf(site)
  if (manifest && hostPath !== path && (await exists(view, path))) {
    const problem = volumeProblem(site, manifest, name, path)
    if (problem) return problem
  }
  const expected = await existingFile(site, name, path)
  const problem = wrongFlag(site, name, `but that file ${isEmpty ? 'is empty' : 'does not exist'}`, expected)
  return expected
    ? problem
    : { ...problem, remedy: `Restore ${view.shown(hostPath ?? path)}, or point --${name} to the right file.`, edits: [], mayBeInFile: true }
}

/** Returns the existing file that the flag most likely means. */
async function existingFile(site: Site, name: string, path: string): Promise<string | undefined> {
  const usual = expectedFlag(name, site.peers, site.defaults)
  if (usual === path) return undefined
  if (usual !== undefined && (await exists(site.view, pathOnHost(site, usual) ?? usual))) return usual
  const directory = posix.dirname(path)
  const entries = await site.view.list(pathOnHost(site, directory) ?? directory)
  // Never suggest a key for a certificate or the reverse, although their names are similar.
  const isOtherHalf = (each: string) =>
    posix.extname(each) !== posix.extname(path) && [each, path].every((file) => /\.(crt|key|pub)$/.test(file))
  const names = entries.map((entry) => entry.name).filter((each) => each !== posix.basename(path) && !isOtherHalf(each))
  const similar = nearestWord(posix.basename(path), names)
  return similar && posix.join(directory, similar)
}

/** Explains why the container cannot see a file that the host has at the same path. */
function volumeProblem(site: Site, manifest: Manifest, name: string, path: string): Problem | undefined {
  const { text } = site
  const mount = mountOf(manifest, path)
  if (mount)
    return {
      what: `sets the hostPath of volume ${mount.volume} to ${mount.hostPath}, so the container lacks ${path} for --${name}`,
      remedy: `Set the hostPath to ${mount.mountPath}.`,
      edits: [replaceField(text, 'path', mount.hostPath, mount.mountPath, lineOf(text, 'volumes:'))],
    }
  // The flag is at fault if the usual file is mounted.
  const usual = expectedFlag(name, site.peers, site.defaults)
  if (usual !== undefined && usual !== path && mountOf(manifest, usual))
    return wrongFlag(site, name, 'which is outside every volume mount', usual)
  return unmounted(site, manifest, name, path)
}

function unmounted({ text }: Site, { pod, container }: Manifest, name: string, path: string): Problem {
  const volume = pod.spec?.volumes?.find(({ hostPath }) => hostPath && isWithin(path, hostPath.path))
  const directory = volume?.hostPath?.path ?? path
  const misplaced = container.volumeMounts?.find((mount) => mount.name === volume?.name)
  if (misplaced)
    return {
      what: `mounts the volume ${misplaced.name} at ${misplaced.mountPath}, so the container lacks ${path} for --${name}`,
      remedy: `Set the mountPath to ${directory}.`,
      edits: [replaceField(text, 'mountPath', misplaced.mountPath, directory)],
    }
  const volumeName = volume?.name ?? name
  return {
    what: `sets --${name}=${path}, which is outside every volume mount of the container`,
    remedy: `Mount ${directory} from the host at the same path.`,
    edits: [
      prependItem(text, 'volumeMounts', [`mountPath: ${directory}`, `name: ${volumeName}`, 'readOnly: true']),
      ...(volume ? [] : [prependItem(text, 'volumes', ['hostPath:', `  path: ${directory}`, `name: ${volumeName}`])]),
    ],
  }
}

/** Finds a hostPath volume whose file or directory is missing, which keeps the kubelet from starting the pod. */
export const missingHostPath: Rule = async (site) => {
  const manifest = site.isFailing ? containerOf(site) : undefined
  for (const { name, hostPath } of manifest?.pod.spec?.volumes ?? []) {
    if (!hostPath || !/^(File|Directory)$/.test(hostPath.type ?? '') || (await exists(site.view, hostPath.path))) continue
    const mountPath = manifest?.container.volumeMounts?.find((mount) => mount.name === name)?.mountPath
    const expected = mountPath !== undefined && (await exists(site.view, mountPath)) ? mountPath : undefined
    return {
      what: `sets the hostPath of volume ${name} to ${hostPath.path}, which does not exist`,
      remedy: expected ? `Set the hostPath to ${expected}.` : `Create ${hostPath.path}, or correct the hostPath.`,
      edits: [expected && replaceField(site.text, 'path', hostPath.path, expected, lineOf(site.text, 'volumes:'))],
    }
  }
  return undefined
}

/** Flags for which another of kubeadm's files can work too, such as etcd's peer certificate as its server certificate. */
const interchangeable = /^(etcd-(cert|key)file|(peer-)?(cert|key)-file|service-account-key-file)$/

/** Detects a flag that names the file of another flag, such as the cluster's CA for --etcd-cafile. */
export const wrongFile: Rule = async (site) => {
  const { view, flags, defaults, isFailing } = site
  for (const [name, usual] of defaults.flags) {
    const path = flags.get(name)
    if (!path || path === usual || !inputFlag.test(name)) continue
    if (!isKubeadms(path) || (interchangeable.test(name) && !isFailing)) continue
    const [actual, wanted] = await Promise.all([path, usual].map((each) => view.file(pathOnHost(site, each) ?? each)))
    // A private key is read as its public half, so sa.pub looks like sa.key.
    const isEquivalent = wanted && actual?.includes(wanted.trim()) && !path.endsWith('.pub')
    if (actual && wanted && !isEquivalent) return wrongFlag(site, name, `which is the wrong ${kindOf(name)}`, usual)
  }
  return undefined
}

function kindOf(flag: string): string {
  if (/ca-?file$/.test(flag)) return 'CA'
  if (flag.endsWith('kubeconfig')) return 'kubeconfig'
  return flag.includes('key') ? 'key' : 'certificate'
}
