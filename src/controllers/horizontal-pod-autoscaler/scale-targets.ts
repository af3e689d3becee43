/** Reads and updates the scale subresource of any kind. */
import { apiVersionOf, type GroupVersionResource, parseApiVersion } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { CrossVersionObjectReference } from '../../api/types/autoscaling-v2.js'
import type { Scale } from '../../api/types/autoscaling-v1.js'
import type { Client } from '../../client/client.js'
import { parseResponse } from '../../client/rest-client.js'
import { discover } from '../../client/served-resources.js'

const encoder = new TextEncoder()
const triesMax = 5

interface Resize {
  readonly scale: Scale
  readonly replicas: number
}

export class ScaleTargets {
  /** Caches resources by keys such as "apps/v1/Deployment". Failed lookups are not cached. */
  readonly #resources = new Map<string, GroupVersionResource>()

  async resourceOf(client: Client, apiVersion: string, kind: string): Promise<GroupVersionResource> {
    const key = `${apiVersion}/${kind}`
    let found = this.#resources.get(key)
    if (!found) {
      const { group } = parseApiVersion(apiVersion)
      const { all } = await discover(client)
      // Any version of the kind has the same scale.
      const named = all.filter((each) => each.kind === kind && each.group === group)
      found = named.find((each) => apiVersionOf(each) === apiVersion) ?? named[0]
      if (!found) throw new Error(`no matches for kind ${JSON.stringify(kind)} in group ${JSON.stringify(group)}`)
      this.#resources.set(key, found)
    }
    return found
  }

  async read(client: Client, namespace: string, target: CrossVersionObjectReference): Promise<Scale> {
    const path = await this.#path(client, namespace, target)
    try {
      return parseResponse<Scale>(await client.raw({ method: 'GET', path, headers: { accept: 'application/json' } }))
    } catch (error) {
      // The kind's CRD may have been created again with another plural or version.
      if (hasReason(error, 'NotFound')) this.#resources.delete(`${target.apiVersion}/${target.kind}`)
      throw error
    }
  }

  /** Sets the target's replicas. It retries conflicts, because the target's own controller also writes the object. */
  async resize(client: Client, target: CrossVersionObjectReference, { scale, replicas }: Resize): Promise<void> {
    const namespace = scale.metadata.namespace ?? ''
    const path = await this.#path(client, namespace, target)
    const headers = { 'content-type': 'application/json', accept: 'application/json' }
    let latest = scale
    for (let tries = 1; ; tries++) {
      const wanted = { ...latest, apiVersion: 'autoscaling/v1', kind: 'Scale', spec: { ...latest.spec, replicas } }
      try {
        parseResponse(await client.raw({ method: 'PUT', path, body: encoder.encode(JSON.stringify(wanted)), headers }))
        return
      } catch (error) {
        if (tries === triesMax || !hasReason(error, 'Conflict')) throw error
      }
      latest = await this.read(client, namespace, target)
    }
  }

  async #path(client: Client, namespace: string, { apiVersion = 'v1', kind, name }: CrossVersionObjectReference): Promise<string> {
    const of = await this.resourceOf(client, apiVersion, kind)
    const base = of.group === '' ? `/api/${of.version}` : `/apis/${apiVersionOf(of)}`
    return `${base}/namespaces/${namespace}/${of.resource}/${encodeURIComponent(name)}/scale`
  }
}
