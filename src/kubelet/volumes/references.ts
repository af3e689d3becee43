import type { ConfigMap, Container, Pod, Secret, Volume } from '../../api/types/core-v1.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { checkSubPaths, hasSubPathExpr } from '../pods/sub-path.js'
import { checkInlineVolumes } from './inline-volumes.js'
import { ignoredText, kindNames, MissingReference } from './missing-reference.js'

/**
 * Checks that a simulated pod's ConfigMaps and Secrets exist. Volumes are checked before the pod starts, and environment sources before
 * each container starts. Nothing is cached, so a deleted object is noticed immediately. Pods that start together share requests.
 */
type Kind = keyof typeof kindNames

export interface Need {
  readonly kind: Kind
  readonly name: string
  /** The keys that the object must have. */
  readonly keys: readonly string[]
}

export interface VolumeNeed extends Need {
  readonly volume: string
}

export interface ReferencesOptions {
  /** If true, a pod starts although an object or key is missing. */
  readonly permissive?: boolean | undefined
  /** Selects the pods to check, on a node that also runs real ones. Defaults to all pods. */
  readonly isSimulated?: (pod: Pod) => boolean
}

/** The keys of an object, or undefined if it does not exist. */
type Keys = Promise<readonly string[] | undefined>

export class References {
  readonly #client: Client
  readonly #options: ReferencesOptions
  /** The requests in progress by "KIND/NAMESPACE/NAME", each with the request that follows it. */
  readonly #requests = new Map<string, { readonly current: Keys; next?: Keys }>()

  constructor(client: Client, options: ReferencesOptions = {}) {
    this.#client = client
    this.#options = options
  }

  /** Returns whether the pod's references are checked here. The runtime of a real pod reads the objects itself. */
  covers(pod: Pod): boolean {
    return this.#options.isSimulated?.(pod) ?? true
  }

  /** Rejects with a RuntimeError whose reason is FailedMount. If permissive, passes an event message to `ignored` instead. */
  async mount(pod: Pod, ignored: (message: string) => void): Promise<void> {
    if (!this.#options.permissive) await checkInlineVolumes(pod, this.#client)
    for (const need of volumeNeeds(pod)) {
      const keyText = (key: string) => `references non-existent ${need.kind === 'secret' ? 'secret' : 'config'} key: ${key}`
      const why = await this.#problemOf(need, pod, keyText)
      if (why === undefined) continue
      if (!this.#options.permissive)
        throw new MissingReference('FailedMount', `MountVolume.SetUp failed for volume "${need.volume}" : ${why}`, need)
      ignored(ignoredText(`volume "${need.volume}"`, why))
    }
  }

  /** Like `mount`, for a container's environment and with the reason CreateContainerConfigError. */
  async environment(pod: Pod, container: Container, ignored: (message: string) => void): Promise<void> {
    for (const need of environmentNeeds(container)) {
      const keyText = (key: string) => `couldn't find key ${key} in ${kindNames[need.kind]} ${pod.metadata.namespace}/${need.name}`
      const why = await this.#problemOf(need, pod, keyText)
      if (why === undefined) continue
      if (!this.#options.permissive) throw new MissingReference('CreateContainerConfigError', why, need)
      ignored(ignoredText('its environment', why))
    }
    if (hasSubPathExpr(container) && !this.#options.permissive) await this.#checkSubPaths(pod, container)
  }

  /** The variables of a `subPathExpr` can come from any source of the environment, including an optional one. */
  async #checkSubPaths(pod: Pod, container: Container): Promise<void> {
    const keys = new Map<string, readonly string[]>()
    for (const need of environmentSources(container)) keys.set(`${need.kind}/${need.name}`, (await this.#keysOf(need, pod)) ?? [])
    checkSubPaths(pod, container, (kind, name) => keys.get(`${kind}/${name}`))
  }

  async #problemOf(need: Need, pod: Pod, keyText: (key: string) => string): Promise<string | undefined> {
    const keys = await this.#keysOf(need, pod)
    if (!keys) return `${need.kind} "${need.name}" not found`
    const missing = need.keys.find((key) => !keys.includes(key))
    return missing === undefined ? undefined : keyText(missing)
  }

  #keysOf(need: Need, pod: Pod): Keys {
    const { namespace = '' } = pod.metadata
    const key = `${need.kind}/${namespace}/${need.name}`
    const request = this.#requests.get(key)
    if (!request) return this.#request(key, need, namespace)
    // The response in progress can be older than this pod, so the pod waits for the next one.
    const follow = (): Keys => this.#requests.get(key)?.current ?? this.#request(key, need, namespace)
    request.next ??= request.current.then(follow, follow)
    return request.next
  }

  #request(key: string, need: Need, namespace: string): Keys {
    const current = this.#fetchKeys(need, namespace).finally(() => this.#requests.delete(key))
    this.#requests.set(key, { current })
    return current
  }

  async #fetchKeys({ kind, name }: Need, namespace: string): Keys {
    const of = kind === 'secret' ? resources.secrets : resources.configMaps
    const object = await ignoreNotFound(this.#client.resource<ConfigMap & Pick<Secret, 'data'>>(of).get(namespace, name))
    return object && Object.keys({ ...object.data, ...object.binaryData })
  }
}

/** Returns the required ConfigMaps and Secrets of a pod's volumes. */
export function volumeNeeds({ spec }: Pod): VolumeNeed[] {
  return (spec?.volumes ?? []).flatMap((volume) => needsOf(volume).map((need) => ({ ...need, volume: volume.name })))
}

type Items = readonly { readonly key: string }[] | undefined

function needsOf({ configMap, secret, projected }: Volume): Need[] {
  const needs: Need[] = []
  const add = (kind: Kind, name: string | undefined, items: Items, optional: boolean | undefined) => {
    if (name && !optional) needs.push({ kind, name, keys: (items ?? []).map(({ key }) => key) })
  }
  add('configmap', configMap?.name, configMap?.items, configMap?.optional)
  add('secret', secret?.secretName, secret?.items, secret?.optional)
  for (const source of projected?.sources ?? []) {
    add('configmap', source.configMap?.name, source.configMap?.items, source.configMap?.optional)
    add('secret', source.secret?.name, source.secret?.items, source.secret?.optional)
  }
  return needs
}

type Environment = Pick<Container, 'env' | 'envFrom'>
type Source = Need & { readonly optional: boolean | undefined }

/** Returns the required ConfigMaps and Secrets of a container's environment. */
export function environmentNeeds(container: Environment): Need[] {
  return environmentSources(container).flatMap(({ optional, ...need }) => (optional ? [] : need))
}

function environmentSources({ env = [], envFrom = [] }: Environment): Source[] {
  const needs: Source[] = []
  const add = (kind: Kind, source: { readonly name?: string; readonly optional?: boolean; readonly key?: string } | undefined) => {
    if (source?.name) needs.push({ kind, name: source.name, keys: source.key ? [source.key] : [], optional: source.optional })
  }
  for (const { configMapRef, secretRef } of envFrom) {
    add('configmap', configMapRef)
    add('secret', secretRef)
  }
  for (const { valueFrom } of env) {
    add('configmap', valueFrom?.configMapKeyRef)
    add('secret', valueFrom?.secretKeyRef)
  }
  return needs
}
