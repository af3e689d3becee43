/** Builds the admission chain of a simulation, in which the source's rules see each new pod whole and without the simulation's marks. */
import type { Pod } from '../../api/types/core-v1.js'
import type { AdmissionPlugin, AdmissionRequest } from '../../apiserver/admission/admission.js'
import { type AdmissionDeps, on, resourceText } from '../../apiserver/admission/plugin.js'
import type { AdmissionChoice } from '../../apiserver/admission/plugins.js'
import { isExempt } from './exemptions.js'
import type { Models } from './models.js'
import { type MissedInjection, NewPods } from './new-pods.js'
import { evaluablePart } from '../../copy/policies/policies.js'

interface ChainOptions {
  readonly models: Models
  readonly exemptScopes: ReadonlySet<string>
  /** The user that plays the scenarios. */
  readonly userName: string
  /** Runs before all plugins, and rejects the pod by throwing. */
  onSubmitted(pod: Pod): void
  /** Runs after all plugins, and can change the pod before it is stored. */
  onAdmitted(pod: Pod, missed: MissedInjection | undefined): void
}

const createsPod = on(['CREATE'], 'pods')

export function admissionOfCopy(options: ChainOptions): AdmissionChoice {
  return { adaptPolicy: evaluablePart, adapt: (plugins, deps) => chainOf(plugins, deps, options) }
}

function chainOf(plugins: readonly AdmissionPlugin[], deps: AdmissionDeps, options: ChainOptions): AdmissionPlugin[] {
  const newPods = new NewPods(options.models, deps)
  const first: AdmissionPlugin = {
    name: 'RehearsalStart',
    handles: createsPod,
    async mutate(request, { round }) {
      if (round > 0) return
      options.onSubmitted(request.object as Pod)
      await newPods.begin(request)
    },
  }
  // The webhooks are the last plugins that mutate, so this plugin has their position.
  const last: AdmissionPlugin = {
    name: 'RehearsalEnd',
    handles: createsPod,
    mutate: (request, reinvocation) => newPods.mutate(request, reinvocation),
    validate: (request) => options.onAdmitted(request.object as Pod, newPods.missedInjection(request)),
  }
  return [first, ...plugins.map((plugin) => narrowed(plugin, options)), last]
}

function narrowed(plugin: AdmissionPlugin, { exemptScopes, userName }: ChainOptions): AdmissionPlugin {
  switch (plugin.name) {
    case 'PodSecurity':
      return { ...skipping(plugin, ({ object }) => isExempt(object as Pod, exemptScopes)), handles: createsPod }
    case 'MutatingAdmissionPolicy':
    case 'ValidatingAdmissionPolicy':
      // Other requests have slim pods or simulated nodes, which a policy would misjudge.
      return { ...plugin, handles: on(['CREATE'], 'pods', 'pods/eviction') }
    case 'MutatingAdmissionWebhook':
    case 'ValidatingAdmissionWebhook':
      return skipping(plugin, (request) => request.user.name === userName && isBookkeeping(request))
    default:
      return plugin
  }
}

function isBookkeeping({ operation, resource }: AdmissionRequest): boolean {
  return operation === 'DELETE' || ['nodes', 'csinodes.storage.k8s.io'].includes(resourceText(resource))
}

function skipping(plugin: AdmissionPlugin, skips: (request: AdmissionRequest) => boolean): AdmissionPlugin {
  return {
    ...plugin,
    mutate: (request, reinvocation) => (skips(request) ? undefined : plugin.mutate?.(request, reinvocation)),
    validate: (request) => (skips(request) ? undefined : plugin.validate?.(request)),
  }
}
