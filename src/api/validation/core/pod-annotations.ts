/** Validates special pod annotations, such as legacy AppArmor and seccomp profiles and the deletion cost. */
import type { AppArmorProfile, PodSpec } from '../../types/core-v1.js'
import {
  appArmorContainerPrefix,
  configMirrorAnnotation,
  deletionCostAnnotation,
  seccompContainerPrefix,
  seccompPodAnnotation,
} from '../../well-known.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeRelativePath } from '../names.js'
import { everyContainer } from './pod-spec.js'
import { validateTolerationsAnnotation } from './scheduling-annotations.js'

export const appArmorAdvice = 'deprecated since v1.30; use the "appArmorProfile" field instead'

/** Converts an AppArmor annotation to the equivalent field. */
export function appArmorProfileOf(annotation = ''): AppArmorProfile | undefined {
  if (annotation === 'unconfined') return { type: 'Unconfined' }
  if (annotation === 'runtime/default') return { type: 'RuntimeDefault' }
  const [, localhostProfile] = /^localhost\/(.+)$/.exec(annotation) ?? []
  return localhostProfile ? { type: 'Localhost', localhostProfile } : undefined
}
const local = 'localhost/'
const int32Max = 2 ** 31 - 1

type Annotations = Readonly<Record<string, string>>

/** Returns whether any annotation sets a seccomp or AppArmor profile. Few pods have one, so callers can skip their containers. */
export function namesProfiles(annotations: Annotations | undefined): annotations is Annotations {
  for (const key in annotations)
    if (key === seccompPodAnnotation || key.startsWith(seccompContainerPrefix) || key.startsWith(appArmorContainerPrefix)) return true
  return false
}

/** An invalid deletion cost is allowed if the old annotations in `before` had one. */
export function validatePodAnnotation(
  errors: FieldErrors,
  path: string,
  annotations: Annotations | undefined,
  spec: PodSpec,
  before?: Annotations,
): void {
  if (!annotations) return
  validateTolerationsAnnotation(errors, path, annotations, before)
  let containers: ReadonlySet<string> | undefined
  for (const key in annotations) {
    const value = annotations[key] ?? ''
    if (key === configMirrorAnnotation && !spec.nodeName)
      errors.invalid(`${path}[${key}]`, value, 'must set spec.nodeName if mirror pod annotation is set')
    else if (key === deletionCostAnnotation) {
      if (isCost(before?.[key] ?? '0') && !isCost(value)) errors.invalid(`${path}[${key}]`, value, 'must be a 32bit integer')
    } else if (key.startsWith(appArmorContainerPrefix)) {
      containers ??= new Set(everyContainer('', spec).map(([{ name }]) => name))
      validateAppArmor(errors, `${path}[${key}]`, key.slice(appArmorContainerPrefix.length), value, containers)
    } else if (key === seccompPodAnnotation || key.startsWith(seccompContainerPrefix)) validateSeccomp(errors, `${path}.${key}`, value)
  }
}

/** The mirror pod and AppArmor annotations cannot be added, changed or removed. */
export function podAnnotationUpdate(errors: FieldErrors, path: string, now: Annotations = {}, before: Annotations = {}): void {
  const kindOf = (key: string) =>
    key === configMirrorAnnotation ? 'mirror pod annotation' : key.startsWith(appArmorContainerPrefix) ? 'AppArmor annotations' : ''
  const forbid = (key: string, verb: string) => kindOf(key) && errors.forbidden(`${path}[${key}]`, `may not ${verb} ${kindOf(key)}`)
  for (const key in before) if (now[key] !== before[key]) forbid(key, 'remove or update')
  for (const key in now) if (before[key] === undefined) forbid(key, 'add')
}

/** If both a legacy profile annotation and its field are set, they must agree. */
export function validateProfileMatch(errors: FieldErrors, path: string, annotations: Annotations | undefined, spec: PodSpec): void {
  if (!namesProfiles(annotations)) return
  const own = spec.securityContext
  const seccomp = (at: string, key: string, profile: Profile | undefined) =>
    validateProfile(errors, `${at}.seccompProfile`, annotations[key], profile, ['runtime/default', 'docker/default'])
  seccomp(`${path}.securityContext`, seccompPodAnnotation, own?.seccompProfile)
  for (const [{ name, securityContext }, place] of everyContainer(path, spec)) {
    const at = `${place}.securityContext`
    seccomp(at, seccompContainerPrefix + name, securityContext?.seccompProfile)
    const appArmor = securityContext?.appArmorProfile ?? own?.appArmorProfile
    if (spec.os?.name !== 'windows')
      validateProfile(errors, `${at}.appArmorProfile`, annotations[appArmorContainerPrefix + name], appArmor, ['runtime/default'])
  }
}

interface Profile {
  readonly type?: string
  readonly localhostProfile?: string
}

function validateProfile(
  errors: FieldErrors,
  path: string,
  annotation: string | undefined,
  profile: Profile | undefined,
  byDefault: readonly string[],
): void {
  if (annotation === undefined || !profile) return
  const { type, localhostProfile } = profile
  const isLocal = annotation.startsWith(local)
  const what = path.endsWith('.seccompProfile') ? 'seccomp' : 'apparmor'
  const same =
    type === 'Unconfined'
      ? annotation === 'unconfined'
      : type === 'RuntimeDefault'
        ? byDefault.includes(annotation)
        : type !== 'OCI' && (type !== 'Localhost' || isLocal)
  if (!same) errors.forbidden(`${path}.type`, `${what} type in annotation and field must match`)
  else if (type === 'Localhost' && annotation.slice(local.length) !== localhostProfile)
    errors.forbidden(`${path}.localhostProfile`, `${what} profile in annotation and field must match`)
}

/** Accepts an int32 without a plus sign or leading zeros. */
function isCost(value: string): boolean {
  return /^(?:0|-?[1-9]\d*)$/.test(value) && Number(value) <= int32Max && Number(value) >= -int32Max - 1
}

function validateAppArmor(errors: FieldErrors, path: string, container: string, value: string, containers: ReadonlySet<string>): void {
  if (!containers.has(container)) errors.invalid(path, container, 'container not found')
  if (value !== '' && value !== 'runtime/default' && value !== 'unconfined' && !value.startsWith(local))
    errors.invalid(path, value, `invalid AppArmor profile name: ${JSON.stringify(value)}`)
}

function validateSeccomp(errors: FieldErrors, path: string, value: string): void {
  if (value === 'runtime/default' || value === 'docker/default' || value === 'unconfined') return
  if (value.startsWith(local)) mustBeRelativePath(errors, path, value.slice(local.length))
  else errors.invalid(path, value, 'must be a valid seccomp profile')
}
