/** The rules of Kustomize that also apply to a kustomization that only lists resources, which Quorate follows without a binary. */
import { existsSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { keyOf, type UnknownObject } from '../../api/object.js'
import { kustomizationIn, kustomizationNames } from '../../copy/read/kustomization.js'

/** Kustomize puts these kinds first, in this order. The order decides which quotas, limits and webhooks apply to an object. */
const firstKinds: readonly string[] = `Namespace ResourceQuota StorageClass CustomResourceDefinition ServiceAccount PodSecurityPolicy Role
  ClusterRole RoleBinding ClusterRoleBinding ConfigMap Secret Endpoints Service LimitRange PriorityClass PersistentVolume
  PersistentVolumeClaim Deployment StatefulSet CronJob PodDisruptionBudget`.split(/\s+/)
const lastKinds: readonly string[] = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration']
const localConfigAnnotation = 'config.kubernetes.io/local-config'

/** Throws if Kustomize would not load the kustomization or one of the paths that it lists. */
export function checkResources(kustomization: string, paths: readonly string[]): void {
  const root = realpathSync(dirname(kustomization))
  if (kustomizationNames.filter((name) => existsSync(join(root, name))).length > 1)
    throw new Error(`${root} has several kustomization files. Remove all but one.`)
  for (const path of paths) {
    if (statSync(path).isDirectory()) {
      if (!kustomizationIn(path))
        throw new Error(`${kustomization} lists the directory ${path}, which has no kustomization.yaml. Add one, or list its files.`)
    } else if (!realpathSync(path).startsWith(join(root, sep))) {
      throw new Error(`${kustomization} lists the file ${path}, which is outside its directory. Move the file, or list a directory.`)
    }
  }
}

/** Returns the objects that Kustomize prints, in its order. Throws if two of them have the same identity. */
export function asKustomizeOutput(kustomization: string, objects: readonly UnknownObject[]): UnknownObject[] {
  const identities = new Set<string>()
  for (const { apiVersion, kind, metadata } of objects) {
    const identity = `${apiVersion} ${kind} ${metadata.namespace || 'default'}/${metadata.name}`
    if (!metadata.name) throw new Error(`${kustomization} includes a ${kind} without a name. Set its metadata.name.`)
    if (identities.has(identity)) throw new Error(`${kustomization} includes ${kind} ${keyOf({ metadata })} twice. Remove one of them.`)
    identities.add(identity)
  }
  return objects
    .filter(({ metadata }) => (metadata.annotations?.[localConfigAnnotation] ?? 'false') === 'false')
    .toSorted((a, b) => rankOf(a) - rankOf(b))
}

function rankOf({ kind = '' }: UnknownObject): number {
  return firstKinds.includes(kind) ? firstKinds.indexOf(kind) : firstKinds.length + 1 + lastKinds.indexOf(kind)
}
