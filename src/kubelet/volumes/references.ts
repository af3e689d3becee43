import type { ConfigMap, Container, EnvVar, Pod, Secret, Volume } from '../../api/types/core-v1.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { ignoredText, kindNames, MissingReference } from './missing-reference.js'

/**
 * Checks that a simulated pod's ConfigMaps and Secrets exist. Volumes are checked before the pod starts, and environment sources before
 * each container starts. Results are cached for a minute, as upstream does, so that many pods share one request.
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

const rememberMs = 60_000
const rememberedMax = 10_000

export class References {
  readonly #clock: Clock
  readonly #client: Client
  readonly #options: ReferencesOptions
  /** The keys of existing objects, by "KIND/NAMESPACE/NAME". */
  readonly #known = new Map<string, { readonly keys: readonly string[]; readonly untilMs: number }>()
  readonly #requests = new Map<string, Promise<readonly string[] | undefined>>()

  constructor(client: Client, clock: Clock, options: ReferencesOptions = {}) {
    this.#client = client
    this.#clock = clock
    this.#options = options
  }

  /** Returns whether the pod's references are checked here. The runtime of a real pod reads the objects itself. */
  covers(pod: Pod): boolean {
    return this.#options.isSimulated?.(pod) ?? true
  }

  /** Rejects with a MissingReference whose reason is FailedMount. If permissive, passes an event message to `ignored` instead. */
  async mount(pod: Pod, ignored: (message: string) => void): Promise<void> {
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
  }

  async #problemOf(need: Need, pod: Pod, keyText: (key: string) => string): Promise<string | undefined> {
    const keys = await this.#keysOf(need, pod)
    if (!keys) return `${need.kind} "${need.name}" not found`
    const missing = need.keys.find((key) => !keys.includes(key))
    return missing === undefined ? undefined : keyText(missing)
  }

  #keysOf({ kind, name, keys }: Need, { metadata: { namespace = '' } }: Pod): Promise<readonly string[] | undefined> {
    const key = `${kind}/${namespace}/${name}`
    const known = this.#known.get(key)
    // A key that was missing may have been added since.
    if (known && known.untilMs > this.#clock.now() && keys.every((each) => known.keys.includes(each))) return Promise.resolve(known.keys)
    let request = this.#requests.get(key)
    if (!request) {
      request = this.#fetchKeys(kind, namespace, name, key).finally(() => this.#requests.delete(key))
      this.#requests.set(key, request)
    }
    return request
  }

  async #fetchKeys(kind: Kind, namespace: string, name: string, key: string): Promise<readonly string[] | undefined> {
    const of = kind === 'secret' ? resources.secrets : resources.configMaps
    const object = await ignoreNotFound(this.#client.resource<ConfigMap & Pick<Secret, 'data'>>(of).get(namespace, name))
    if (!object) return undefined
    const { data, binaryData } = object
    const keys = [...Object.keys(data ?? {}), ...Object.keys(binaryData ?? {})]
    if (this.#known.size >= rememberedMax) this.#known.clear()
    this.#known.set(key, { keys, untilMs: this.#clock.now() + rememberMs })
    return keys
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

export function environmentNeeds({ env = [], envFrom = [] }: Pick<Container, 'env' | 'envFrom'>): Need[] {
  const needs: Need[] = []
  for (const { configMapRef, secretRef } of envFrom) {
    if (configMapRef?.name && !configMapRef.optional) needs.push({ kind: 'configmap', name: configMapRef.name, keys: [] })
    if (secretRef?.name && !secretRef.optional) needs.push({ kind: 'secret', name: secretRef.name, keys: [] })
  }
  for (const variable of env) addVariable(needs, variable)
  return needs
}

function addVariable(needs: Need[], { valueFrom }: EnvVar): void {
  const { configMapKeyRef: configMap, secretKeyRef: secret } = valueFrom ?? {}
  if (configMap?.name && !configMap.optional) needs.push({ kind: 'configmap', name: configMap.name, keys: [configMap.key] })
  if (secret?.name && !secret.optional) needs.push({ kind: 'secret', name: secret.name, keys: [secret.key] })
}
