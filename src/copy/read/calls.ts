/** Finds the Services that containers call. It sees each object before its values are removed, and returns only names. */
import { groupBy } from '../../api/lists.js'
import { keyOf, type UnknownObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Container, Pod, Service, VolumeMount } from '../../api/types/core-v1.js'
import { isHeadless } from '../../controllers/common/service-pods.js'
import { possibleHosts } from '../../dependencies/calls.js'
import { DependencyGraph } from '../../dependencies/graph.js'
import { settingsOf } from '../../dependencies/settings.js'
import { objectsOfKind, type ServiceCall } from '../copy.js'
import { podSpecOf } from '../seed/templates.js'
import { ConfigMaps, mountReferences, variableReferences } from './config-maps.js'
import { decodedManifest } from './decode.js'

type Hosts = readonly string[]

export class CallFinder {
  readonly #configMaps: ConfigMaps
  readonly #seenControllers = new Set<string>()
  /** Many workloads can mount the same large ConfigMap, so they share one list. */
  readonly #mountedHosts = new Map<string, Hosts>()
  readonly #callers = new Map<Hosts, ServiceCall['caller'][]>()

  constructor(configMaps: ConfigMaps = new ConfigMaps()) {
    this.#configMaps = configMaps
  }

  /** Records the hosts in the settings of a pod or a workload. One pod stands for all pods of its controller. */
  add(object: UnknownObject): void {
    if (!podSpecOf(object)) return
    const { kind = '', metadata } = object
    const decoded = metadata.uid ? object : decodedManifest(object)
    const owner = controllerOf(decoded)
    // An old revision has settings that no pod uses anymore.
    if (owner && (kind === 'ReplicaSet' || kind === 'ReplicationController')) return
    if (kind === 'Pod' && (metadata.deletionTimestamp || isPodFinished(decoded as Pod))) return
    if (kind === 'Pod' && owner) {
      if (this.#seenControllers.has(owner.uid)) return
      this.#seenControllers.add(owner.uid)
    }

    const pod: Pod = { metadata, spec: podSpecOf(decoded) }
    const caller = { kind, namespace: metadata.namespace ?? '', name: metadata.name ?? '' }
    for (const container of initAndRegularContainers(pod.spec)) {
      const mounted = (container.volumeMounts ?? []).map((mount) => this.#hostsInMount(pod, mount))
      for (const hosts of [this.#hostsInContainer(pod, container), ...mounted].filter(({ length }) => length > 0)) {
        const callers = this.#callers.get(hosts) ?? []
        callers.push(caller)
        this.#callers.set(hosts, callers)
      }
    }
  }

  /** Returns the calls to the Services among the objects. */
  callsTo(objects: readonly UnknownObject[]): ServiceCall[] {
    const graph = new DependencyGraph({ pods: [], services: objectsOfKind<Service>(objects, 'v1', 'Service') })
    const uses = [...this.#callers].flatMap(([hosts, callers]) => {
      const pod: Pod = { metadata: { namespace: callers[0]?.namespace } }
      return hosts.flatMap((host) => {
        const found = graph.serviceAt(pod, host)
        if (!found) return []
        const [first = ''] = host.split('.')
        const hostname = first !== found.metadata.name && isHeadless(found) ? first : undefined
        return callers.map((caller) => ({ caller, service: keyOf(found), hostname }))
      })
    })
    const byCall = groupBy(uses, ({ caller, service }) => `${caller.kind} ${caller.namespace}/${caller.name} ${service}`)
    return [...byCall.values()].flatMap(([first, ...others]) => {
      if (!first) return []
      const names = [...new Set([first, ...others].map(({ hostname }) => hostname))]
      return { caller: first.caller, service: first.service, hostnames: names.every((name) => name !== undefined) ? names : undefined }
    })
  }

  #hostsInContainer(pod: Pod, container: Container): Hosts {
    const stores = this.#configMaps.named(pod, variableReferences(container))
    return possibleHosts(settingsOf(pod, { ...container, volumeMounts: [] }, stores))
  }

  #hostsInMount(pod: Pod, mount: VolumeMount): Hosts {
    const references = mountReferences(pod, mount)
    const stores = this.#configMaps.named(pod, references)
    if (stores.length === 0) return []
    const key = JSON.stringify([pod.metadata.namespace, references, mount.subPath])
    const hosts = this.#mountedHosts.get(key) ?? possibleHosts(settingsOf(pod, { name: '', volumeMounts: [mount] }, stores))
    this.#mountedHosts.set(key, hosts)
    return hosts
  }
}
