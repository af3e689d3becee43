/** Runs the admission plugins that handle a request. The selection is cached by resource and operation. */
import type { GroupVersionResource } from '../../api/object.js'
import type { AdmissionPlugin, AdmissionRequest, Operation, Reinvocation } from '../admission/admission.js'

/** Only promises are awaited. Most plugins are synchronous, and an `await` would cost more than their check. */
export class AdmissionChain {
  readonly #plugins: readonly AdmissionPlugin[]
  readonly #chosen = new Map<string, readonly AdmissionPlugin[]>()

  constructor(plugins: readonly AdmissionPlugin[]) {
    this.#plugins = plugins
  }

  async mutate(request: AdmissionRequest): Promise<void> {
    const reinvocation: Reinvocation = { round: 0, isNeeded: false }
    for (;;) {
      for (const plugin of this.#for(request)) {
        const pending = plugin.mutate?.(request, reinvocation)
        if (pending) await pending
      }
      if (!reinvocation.isNeeded || reinvocation.round === 1) return
      reinvocation.round = 1
    }
  }

  async validate(request: AdmissionRequest): Promise<void> {
    for (const plugin of this.#for(request)) {
      const pending = plugin.validate?.(request)
      if (pending) await pending
    }
  }

  #for({
    operation,
    resource,
    subresource,
  }: {
    operation: Operation
    resource: GroupVersionResource
    subresource: string
  }): readonly AdmissionPlugin[] {
    const key = `${operation} ${resource.group}/${resource.version}/${resource.resource}/${subresource}`
    let chosen = this.#chosen.get(key)
    if (!chosen) this.#chosen.set(key, (chosen = this.#plugins.filter((plugin) => plugin.handles(operation, resource, subresource))))
    return chosen
  }
}
