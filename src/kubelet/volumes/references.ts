import type { ConfigMap, Container, Pod, Secret, Volume } from '../../api/types/core-v1.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { checkSubPaths, hasSubPathExpr } from '../pods/sub-path.js'
import { checkInlineVolumes, doubtfulVolumes } from './inline-volumes.js'
import { ignoredText, kindNames, MissingReference, rootCaConfigMap } from './missing-reference.js'
import { usedVolumes } from './pod-volumes.js'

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
  /** Selects the pods on Nodes with kwok's annotation. There can be very many, so only a check that can stop one costs a request. */
  readonly isOnKwokNode?: (pod: Pod) => boolean
  /** Set in a copy. Returns whether a copied workload uses the object and these keys, so that a pod starts without them. */
  readonly isUsedInSource?: ((need: Need, pod: Pod) => boolean) | undefined
}

/** The keys of an object, or undefined if it does not exist. */
type Keys = Promise<readonly string[] | undefined>

interface Problem {
  readonly why: string
  readonly isExcused: boolean
}

const isRootCa = ({ kind, name }: Need): boolean => kind === 'configmap' && name === rootCaConfigMap

export class References {
  readonly #client: Client
  readonly #options: ReferencesOptions
  /** The requests in progress by "KIND/NAMESPACE/NAME", each with the request that follows it. */
  readonly #requests = new Map<string, { readonly current: Keys; next?: Keys }>()

  constructor(client: Client, options: ReferencesOptions = {}) {
    this.#client = client
    this.#options = options
  }

  /** Returns whether `mount` has anything to check. */
  checksVolumes(pod: Pod): boolean {
    if (!this.#covers(pod)) return false
    return this.#toCheck(volumeNeeds(pod), pod).length > 0 || (this.#isStrict && doubtfulVolumes(pod).length > 0)
  }

  /** Returns whether `environment` has anything to check. */
  checksEnvironment(pod: Pod, container: Container): boolean {
    if (!this.#covers(pod)) return false
    return this.#toCheck(environmentNeeds(container), pod).length > 0 || (this.#isStrict && hasSubPathExpr(container))
  }

  /** The runtime of a real pod reads the objects itself. A pod can arrive on a kwok node as Running, without the objects that it once had. */
  #covers(pod: Pod): boolean {
    const { isSimulated, isOnKwokNode } = this.#options
    return (isSimulated?.(pod) ?? true) && !(pod.status?.phase === 'Running' && isOnKwokNode?.(pod))
  }

  /** A copy can lack CSIDrivers, and the objects that define the variables of a `subPathExpr`. */
  get #isStrict(): boolean {
    return !this.#options.permissive && !this.#options.isUsedInSource
  }

  /** Nearly every pod mounts the root CA, which a cluster publishes automatically. */
  #toCheck<T extends Need>(needs: T[], pod: Pod): T[] {
    return this.#options.isOnKwokNode?.(pod) ? needs.filter((need) => !isRootCa(need) && !this.#isExcused(need, pod)) : needs
  }

  #isExcused(need: Need, pod: Pod): boolean {
    const { permissive, isUsedInSource } = this.#options
    return permissive === true || (isUsedInSource !== undefined && (isRootCa(need) || isUsedInSource(need, pod)))
  }

  /** Rejects with a RuntimeError whose reason is FailedMount. For an excused reference, passes an event message to `ignored` instead. */
  async mount(pod: Pod, ignored: (message: string) => void): Promise<void> {
    if (this.#isStrict) await checkInlineVolumes(pod, this.#client)
    for (const need of this.#toCheck(volumeNeeds(pod), pod)) {
      const keyText = (key: string) => `references non-existent ${need.kind === 'secret' ? 'secret' : 'config'} key: ${key}`
      const problem = await this.#problemOf(need, pod, keyText)
      if (!problem) continue
      if (!problem.isExcused)
        throw new MissingReference('FailedMount', `MountVolume.SetUp failed for volume "${need.volume}" : ${problem.why}`, need)
      ignored(ignoredText(`volume "${need.volume}"`, problem.why, this.#options.permissive))
    }
  }

  /** Like `mount`, for a container's environment and with the reason CreateContainerConfigError. */
  async environment(pod: Pod, container: Container, ignored: (message: string) => void): Promise<void> {
    for (const need of this.#toCheck(environmentNeeds(container), pod)) {
      const keyText = (key: string) => `couldn't find key ${key} in ${kindNames[need.kind]} ${pod.metadata.namespace}/${need.name}`
      const problem = await this.#problemOf(need, pod, keyText)
      if (!problem) continue
      if (!problem.isExcused) throw new MissingReference('CreateContainerConfigError', problem.why, need)
      ignored(ignoredText('its environment', problem.why, this.#options.permissive))
    }
    if (hasSubPathExpr(container) && this.#isStrict) await this.#checkSubPaths(pod, container)
  }

  /** The variables of a `subPathExpr` can come from any source of the environment, including an optional one. */
  async #checkSubPaths(pod: Pod, container: Container): Promise<void> {
    const keys = new Map<string, readonly string[]>()
    for (const need of environmentSources(container)) keys.set(`${need.kind}/${need.name}`, (await this.#keysOf(need, pod)) ?? [])
    checkSubPaths(pod, container, (kind, name) => keys.get(`${kind}/${name}`))
  }

  async #problemOf(need: Need, pod: Pod, keyText: (key: string) => string): Promise<Problem | undefined> {
    const keys = await this.#keysOf(need, pod)
    // An object that only the source has can have any key.
    if (!keys) return { why: `${need.kind} "${need.name}" not found`, isExcused: this.#isExcused({ ...need, keys: [] }, pod) }
    const missing = need.keys.filter((key) => !keys.includes(key))
    const problems = missing.map((key) => ({ why: keyText(key), isExcused: this.#isExcused({ ...need, keys: [key] }, pod) }))
    return problems.find(({ isExcused }) => !isExcused) ?? problems[0]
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

/** Returns the required ConfigMaps and Secrets of the volumes that a pod's containers use. */
export function volumeNeeds(pod: Pod): VolumeNeed[] {
  return usedVolumes(pod).flatMap(({ volume }) => needsOf(volume).map((need) => ({ ...need, volume: volume.name })))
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
