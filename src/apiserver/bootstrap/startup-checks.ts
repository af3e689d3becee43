/**
 * The health checks that fail until a step of startup has finished. Kubernetes has more steps than Quorate, and probes and scripts ask
 * for them by name, so one step of Quorate's can have several names.
 */

/** The step that fills the caches of the authorizers and admission plugins, before any hook starts. */
export const cacheSyncStep = 'generic-apiserver-start-informers'

const otherNames: Readonly<Record<string, readonly string[]>> = {
  [cacheSyncStep]: ['poststarthook/start-apiserver-admission-initializer', 'poststarthook/storage-readiness'],
  'crd-informer-synced': [
    'poststarthook/start-apiextensions-informers',
    'poststarthook/start-apiextensions-controllers',
    'poststarthook/kube-apiserver-autoregistration',
    'autoregister-completion',
  ],
  'apiservice-registration-controller': ['poststarthook/apiservice-status-local-available-controller'],
  'apiservice-status-remote-available-controller': [
    'poststarthook/start-kube-aggregator-informers',
    'poststarthook/apiservice-openapi-controller',
  ],
}

/** Returns the names of the checks that wait for a step. */
export function checkNamesOf(step: string): string[] {
  return [`poststarthook/${step}`, ...(otherNames[step] ?? [])]
}
