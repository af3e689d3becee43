/** Adds to a pod whose spec is unknown the ConfigMaps, Secrets and PVCs that its warnings name. */
import type { Container, Pod, Volume } from '../../../api/types/core-v1.js'
import type { EventRow } from './text/event-row.js'

const missingObject = /(?:volume "(?<volume>[^"]+)".*)?\b(?<kind>secret|configmap|persistentvolumeclaim)s? "(?<name>[^"]+)" not found/
const missingKey = /couldn't find key (?<key>\S+) in (?<kind>Secret|ConfigMap) [^/\s]+\/(?<name>\S+)/i

/** Changes the pod in place. */
export function addImpliedReferences({ spec }: Pod, warnings: readonly EventRow[]): void {
  const [container] = spec?.containers ?? []
  if (!spec || !container) return
  for (const { message } of warnings) {
    const { volume, key, kind = '', name } = (missingKey.exec(message) ?? missingObject.exec(message))?.groups ?? {}
    if (!name) continue
    const isSecret = kind.toLowerCase() === 'secret'
    const addVolume = (added: Volume): void => {
      spec.volumes = [...(spec.volumes ?? []).filter((each) => each.name !== added.name), added]
      container.volumeMounts = [...(container.volumeMounts ?? []), { name: added.name, mountPath: '' }]
    }
    if (kind === 'persistentvolumeclaim') addVolume({ name, persistentVolumeClaim: { claimName: name } })
    else if (volume) addVolume(isSecret ? { name: volume, secret: { secretName: name } } : { name: volume, configMap: { name } })
    else addToEnvironment(container, isSecret, name, key)
  }
}

function addToEnvironment(container: Container, isSecret: boolean, name: string, key: string | undefined): void {
  if (key === undefined) {
    container.envFrom = [...(container.envFrom ?? []), isSecret ? { secretRef: { name } } : { configMapRef: { name } }]
    return
  }
  const valueFrom = isSecret ? { secretKeyRef: { name, key } } : { configMapKeyRef: { name, key } }
  container.env = [...(container.env ?? []), { name: key, valueFrom }]
}
