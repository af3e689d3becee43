/** The client of one scheduler extender. Its requests and error messages match upstream's pkg/scheduler/extender.go. */
import { stringifyJson } from '../../api/codec/exact-json.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { PodInfo } from '../cache/pod-info.js'
import type { ExtenderConfig } from '../config/extenders.js'
import { bindResponse, type FilterResponse, filterResponse, type MetaVictims, preemptResponse, prioritizeResponse } from './responses.js'

/** Posts JSON to an extender. It rejects if the response is late or too large. */
export type Post = (url: string, body: string) => Promise<{ readonly status: number; readonly body: string }>

export interface Victims {
  readonly victims: readonly PodInfo[]
  readonly violations: number
}

export type Filtered = Pick<FilterResponse, 'failed' | 'unresolvable'> & { readonly passed: ReadonlySet<string> }

/** Each call rejects if the extender cannot be reached or reports an error. */
export class Extender {
  readonly config: ExtenderConfig
  readonly name: string
  readonly #post: Post
  readonly #managed: ReadonlySet<string | undefined>

  constructor(config: ExtenderConfig, post: Post) {
    this.config = config
    this.name = config.urlPrefix ?? ''
    this.#post = post
    this.#managed = new Set(config.managedResources?.map(({ name }) => name))
  }

  /** An extender with `managedResources` sees only the pods that use one of them. */
  isInterested({ spec }: Pod): boolean {
    if (this.#managed.size === 0) return true
    return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].some(({ resources }) =>
      Object.keys({ ...resources?.requests, ...resources?.limits }).some((name) => this.#managed.has(name)),
    )
  }

  async filter(pod: Pod, nodes: readonly Node[]): Promise<Filtered> {
    const result = filterResponse(await this.#send(this.config.filterVerb, this.#argsOf(pod, nodes)))
    if (result.error) throw new Error(result.error)
    const names = this.config.nodeCacheCapable ? result.nodeNames : undefined
    const offered = new Set(nodes.map(({ metadata }) => metadata.name))
    // As in Kubernetes, a response with whole Nodes can also have others than the request.
    const unknown = names?.find((name) => !offered.has(name))
    if (unknown !== undefined)
      throw new Error(`extender "${this.name}" claims a filtered node "${unknown}" which is not found in the input node list`)
    return { passed: new Set(names ?? result.nodes), failed: result.failed, unresolvable: result.unresolvable }
  }

  async prioritize(pod: Pod, nodes: readonly Node[]): Promise<ReturnType<typeof prioritizeResponse>> {
    return prioritizeResponse(await this.#send(this.config.prioritizeVerb, this.#argsOf(pod, nodes)))
  }

  /** Both maps are keyed by node name. */
  async preempt(pod: Pod, candidates: ReadonlyMap<string, Victims>): Promise<ReadonlyMap<string, MetaVictims>> {
    const encoded = (podOf: (victim: PodInfo) => object): object =>
      Object.fromEntries(
        [...candidates].map(([node, { victims, violations }]) => [node, { Pods: victims.map(podOf), NumPDBViolations: violations }]),
      )
    const { nodeCacheCapable, preemptVerb } = this.config
    const args = {
      Pod: pod,
      NodeNameToVictims: nodeCacheCapable ? null : encoded((victim) => victim.pod),
      NodeNameToMetaVictims: nodeCacheCapable ? encoded(({ uid }) => ({ UID: uid })) : null,
    }
    return preemptResponse(await this.#send(preemptVerb, args))
  }

  async bind({ name, namespace, uid }: PodInfo, node: string): Promise<void> {
    const error = bindResponse(await this.#send(this.config.bindVerb, { PodName: name, PodNamespace: namespace, PodUID: uid, Node: node }))
    if (error) throw new Error(error)
  }

  #argsOf(pod: Pod, nodes: readonly Node[]): object {
    return this.config.nodeCacheCapable
      ? { Pod: pod, Nodes: null, NodeNames: nodes.map(({ metadata }) => metadata.name) }
      : { Pod: pod, Nodes: { metadata: {}, items: nodes }, NodeNames: null }
  }

  async #send(verb: string | undefined, args: object): Promise<string> {
    const url = `${this.name.replace(/\/+$/, '')}/${verb}`
    const { status, body } = await this.#post(url, stringifyJson(args))
    if (status !== 200) throw new Error(`failed ${verb} with extender at URL ${url}, code ${status}`)
    return body
  }
}
