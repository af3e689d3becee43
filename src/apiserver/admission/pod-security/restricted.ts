/** The checks of the restricted level, which enforce pod hardening. Violations are reported in this order. */
import type { SecurityContext, Volume } from '../../../api/types/core-v1.js'
import { checkProcMount, checkSeccomp } from './baseline.js'
import { type Check, containersWith, distinct, violation, must, named, type PodView, quoted, settersOf, several, uses } from './pod-view.js'

const volumeTypes = new Set('configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' '))

function checkCapabilities(pod: PodView): string | undefined {
  const added = (context: SecurityContext) => (context.capabilities?.add ?? []).filter((name) => name !== 'NET_BIND_SERVICE')
  const undropped = containersWith(pod, ({ capabilities }) => !capabilities?.drop?.includes('ALL'))
  const adding = containersWith(pod, (context) => added(context).length > 0)
  const all = distinct(pod.containers.flatMap(({ securityContext }) => added(securityContext ?? {})))
  const details = [
    must(undropped, 'set securityContext.capabilities.drop=["ALL"]'),
    must(adding, `not include ${quoted(all)} in securityContext.capabilities.add`),
  ].filter((detail) => detail !== undefined)
  return details.length > 0 ? details.join('; ') : undefined
}

function checkVolumeTypes({ spec }: PodView): string | undefined {
  const typeOf = (volume: Volume) =>
    Object.keys(volume).find((key) => key !== 'name' && volume[key as keyof Volume] !== undefined) ?? 'unknown'
  const found = (spec.volumes ?? []).filter((volume) => !volumeTypes.has(typeOf(volume)))
  const types = distinct(found.map(typeOf))
  const names = found.map(({ name }) => name)
  return found.length > 0
    ? `${several('volume', found)} ${quoted(names)} ${uses(found)} ${several('restricted volume type', types)} ${quoted(types)}`
    : undefined
}

/** Returns `wrong` if it is set. Otherwise, reports the containers that omit a required field, unless the pod sets that field. */
function checkRequiredField(
  pod: PodView,
  wrong: string | undefined,
  isSet: (context: Pick<SecurityContext, 'runAsNonRoot' | 'seccompProfile'>) => boolean,
  what: string,
): string | undefined {
  if (wrong !== undefined) return wrong
  if (isSet(pod.spec.securityContext ?? {})) return undefined
  const silent = containersWith(pod, (context) => !isSet(context))
  return silent.length > 0 ? `pod or ${named(silent)} must set ${what}` : undefined
}

export const restrictedChecks: readonly Check[] = [
  {
    since: 8,
    run(pod) {
      const found = pod.windows ? [] : containersWith(pod, ({ allowPrivilegeEscalation }) => allowPrivilegeEscalation !== false)
      return violation('allowPrivilegeEscalation != false', must(found, 'set securityContext.allowPrivilegeEscalation=false'))
    },
  },
  { since: 22, run: (pod) => (pod.windows ? undefined : violation('unrestricted capabilities', checkCapabilities(pod))) },
  { since: 35, run: checkProcMount },
  { run: (pod) => violation('restricted volume types', checkVolumeTypes(pod)) },
  {
    run(pod) {
      if (pod.inUserNamespace) return undefined
      const setters = settersOf(pod, ({ runAsNonRoot }) => runAsNonRoot === false)
      const wrong = setters && `${setters} must not set securityContext.runAsNonRoot=false`
      const detail = checkRequiredField(pod, wrong, ({ runAsNonRoot }) => runAsNonRoot !== undefined, 'securityContext.runAsNonRoot=true')
      return violation('runAsNonRoot != true', detail)
    },
  },
  {
    since: 23,
    run(pod) {
      const setters = pod.inUserNamespace ? undefined : settersOf(pod, ({ runAsUser }) => runAsUser === 0)
      return violation('runAsUser=0', setters && `${setters} must not set runAsUser=0`)
    },
  },
  {
    since: 19,
    run(pod) {
      if (pod.windows) return undefined
      const what = 'securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"'
      return violation(
        'seccompProfile',
        checkRequiredField(pod, checkSeccomp(pod), ({ seccompProfile }) => seccompProfile !== undefined, what),
      )
    },
  },
]
