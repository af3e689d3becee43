/** Sits between the API server's authorization and its handlers. It records the operator's writes, and injects a plan's fault into one. */
import type { ResourceInfo } from '../api/kinds.js'
import type { KubeObject } from '../api/object.js'
import { isFromKubernetes, testHelperUser } from '../apiserver/control-plane-users.js'
import type { Serve } from '../apiserver/faults/injector.js'
import type { Responder } from '../apiserver/handler.js'
import type { RestRequest } from '../apiserver/rest/context.js'
import { bodyOf } from '../sdk/runtime/activity.js'
import type { PlannedFault, Write } from './scenario.js'

/** Their number and contents depend on timing, and no operator's result is in them. */
const unimportant = new Set(['events', 'leases'])

export class Tap {
  /** The operator's writes in each step. */
  readonly writes: Write[][] = [[]]
  /** The resources that anyone has written to, and that can therefore differ between runs. */
  readonly written = new Map<string, ResourceInfo>()
  /** The Leases that the operator has written, as NAMESPACE/NAME. */
  readonly leases = new Set<string>()
  /** The number of the operator's requests to list or watch a resource. */
  reads = 0
  hasFired = false
  readonly #fault: PlannedFault | undefined
  readonly #hooks: TapHooks

  constructor(fault: PlannedFault | undefined, hooks: TapHooks) {
    this.#fault = fault
    this.#hooks = hooks
  }

  beginStep(): void {
    this.writes.push([])
  }

  async intercept(rest: RestRequest, serve: Serve): Promise<void> {
    const { request, info, served, user, responder } = rest
    const isOperator = user.name !== testHelperUser && user.name !== 'admin' && !isFromKubernetes(user, request)
    if (isOperator && (info.verb === 'watch' || info.verb === 'list')) this.reads++
    if (request.method === 'GET') return serve(rest)
    if (!unimportant.has(info.resource) && user.name !== 'system:apiserver') this.written.set(`${info.resource}.${info.group}`, served.info)
    if (!isOperator || info.resource === 'events') return serve(rest)
    const revision = await this.#hooks.revision()
    const tapped: Responder = {
      stream: (status, headers) => responder.stream(status, headers),
      respond: (status, headers, chunks) => {
        const { name = info.name, resourceVersion } = bodyOf<KubeObject>(chunks)?.metadata ?? {}
        // An apply that changes nothing, a review and a dry run have no newer resource version.
        const isChange = status < 300 && !request.query.has('dryRun') && (request.method === 'DELETE' || Number(resourceVersion) > revision)
        if (isChange && info.resource === 'leases') this.leases.add(`${info.namespace}/${name}`)
        else if (isChange) this.#record(rest, name)
        responder.respond(status, headers, chunks)
      },
    }
    return serve({ ...rest, responder: tapped })
  }

  #record({ request, info }: RestRequest, name: string): void {
    const step = this.writes.length - 1
    const earlier = this.writes[step] ?? []
    const { verb } = info
    const resource = `${info.resource}${info.group && `.${info.group}`}${info.subresource && `/${info.subresource}`}`
    const nth = earlier.filter((each) => each.verb === verb && each.resource === resource).length + 1
    earlier.push({ verb, resource, nth, name })
    const { effect, write } = this.#fault?.step === step ? this.#fault : {}
    if (write?.verb !== verb || write.resource !== resource || write.nth !== nth) return
    this.hasFired = true
    if (effect === 'Crash') this.#hooks.crash()
    request.disconnect()
  }
}

export interface TapHooks {
  /** Returns the store's current revision. */
  revision(): Promise<number>
  crash(): void
}
