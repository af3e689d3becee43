/** Security contexts of pods and containers (core/v1). */
import type {
  AppArmorProfile,
  PodSecurityContext,
  SeccompProfile,
  SecurityContext,
  SecurityProfileOCI,
  WindowsSecurityContextOptions,
} from '../../types/core-v1.js'
import { isUnsetOrEmpty } from '../../codec/emptied.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeRelativePath, mustBeSubdomain, utf8Length } from '../names.js'

const idMax = 2 ** 31 - 1
const profileTypes = new Set(['Localhost', 'RuntimeDefault', 'Unconfined'])
const changePolicies = new Set(['Always', 'OnRootMismatch'])
const groupPolicies = new Set(['Merge', 'Strict'])
const labelPolicies = new Set(['MountOption', 'Recursive'])
const procMounts = new Set(['Default', 'Unmasked'])
const sysctlForm = '([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?'
const sysctl = new RegExp(`^${sysctlForm}$`)

/** `hostUsers` is true if the pod uses the host's user namespace. */
export function validateContainerSecurity(
  errors: FieldErrors,
  path: string,
  context: SecurityContext | undefined,
  hostUsers: boolean,
): void {
  if (!context) return
  validateId(errors, `${path}.runAsUser`, context.runAsUser)
  validateId(errors, `${path}.runAsGroup`, context.runAsGroup)
  const { procMount, allowPrivilegeEscalation, privileged, capabilities } = context
  if (procMount !== undefined) {
    if (!procMounts.has(procMount)) errors.notSupported(`${path}.procMount`, procMount, procMounts)
    if (hostUsers && procMount === 'Unmasked') errors.invalid(`${path}.procMount`, procMount, '`hostUsers` must be false to use `Unmasked`')
  }
  validateSeccomp(errors, `${path}.seccompProfile`, context.seccompProfile)
  if (allowPrivilegeEscalation === false) {
    if (privileged) errors.invalid(path, context, 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true')
    if (capabilities?.add?.includes('CAP_SYS_ADMIN'))
      errors.invalid(path, context, 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN')
  }
  validateWindows(errors, `${path}.windowsOptions`, context.windowsOptions)
  validateAppArmor(errors, `${path}.appArmorProfile`, context.appArmorProfile)
}

export interface HostNamespaces {
  readonly hostNetwork?: boolean
  readonly hostIPC?: boolean
}

export function validatePodSecurity(
  errors: FieldErrors,
  path: string,
  context: PodSecurityContext | undefined,
  host: HostNamespaces,
): void {
  // Defaulting gives every pod an empty security context.
  if (!context || isUnsetOrEmpty(context)) return
  validateId(errors, `${path}.fsGroup`, context.fsGroup)
  validateId(errors, `${path}.runAsUser`, context.runAsUser)
  validateId(errors, `${path}.runAsGroup`, context.runAsGroup)
  for (const [i, group] of (context.supplementalGroups ?? []).entries()) validateId(errors, `${path}.supplementalGroups[${i}]`, group)

  validateSysctl(errors, `${path}.sysctls`, context.sysctls, host)
  errors.optionalWord(`${path}.fsGroupChangePolicy`, context.fsGroupChangePolicy, changePolicies)
  validateSeccomp(errors, `${path}.seccompProfile`, context.seccompProfile)
  validateWindows(errors, `${path}.windowsOptions`, context.windowsOptions)
  validateAppArmor(errors, `${path}.appArmorProfile`, context.appArmorProfile)
  errors.optionalWord(`${path}.supplementalGroupsPolicy`, context.supplementalGroupsPolicy, groupPolicies)
  errors.optionalWord(`${path}.seLinuxChangePolicy`, context.seLinuxChangePolicy, labelPolicies)
}

/** Validates a Unix user or group ID. */
export function validateId(errors: FieldErrors, path: string, id: number | undefined): void {
  errors.between(path, id, 0, idMax)
}

function validateSysctl(
  errors: FieldErrors,
  path: string,
  sysctls: PodSecurityContext['sysctls'],
  { hostNetwork, hostIPC }: HostNamespaces,
): void {
  const seen = new Set<string>()
  for (const [i, { name = '' }] of (sysctls ?? []).entries()) {
    const at = `${path}[${i}].name`
    if (name === '') errors.required(at)
    else if (name.length > 253 || !sysctl.test(name))
      errors.invalid(at, name, `must have at most 253 characters and match regex ^${sysctlForm}$`)
    else if (seen.has(name)) errors.duplicate(at, name)
    const dotted = dottedSysctl(name)
    if (hostNetwork && dotted.startsWith('net.')) errors.invalid(at, name, "may not be specified when 'hostNetwork' is true")
    const isIpc = ['kernel.shm', 'kernel.msg', 'fs.mqueue.'].some((prefix) => dotted.startsWith(prefix)) || dotted === 'kernel.sem'
    if (hostIPC && isIpc) errors.invalid(at, name, "may not be specified when 'hostIPC' is true")
    seen.add(name)
  }
}

/** "net/ipv4/x" and "net.ipv4.x" are the same; the first separator decides what the other one means. */
function dottedSysctl(name: string): string {
  const first = /[./]/.exec(name)?.[0]
  return first === '/' ? name.replace(/[./]/g, (mark) => (mark === '/' ? '.' : '/')) : name
}

function validateType(errors: FieldErrors, path: string, type: string | undefined, of: string): void {
  if (!type) errors.required(path, `type is required when ${of} is set`)
  else errors.word(path, type, profileTypes)
}

function validateSeccomp(errors: FieldErrors, path: string, profile: SeccompProfile | undefined): void {
  if (!profile) return
  validateType(errors, `${path}.type`, profile.type, 'seccompProfile')
  const { localhostProfile, oci } = profile
  if (oci || profile.type === 'OCI') validateOciProfile(errors, `${path}.oci`, profile.type, oci)
  if (profile.type !== 'Localhost') {
    if (localhostProfile !== undefined)
      errors.invalid(`${path}.localhostProfile`, localhostProfile, 'can only be set when seccomp type is Localhost')
  } else if (localhostProfile === undefined) errors.required(`${path}.localhostProfile`, 'must be set when seccomp type is Localhost')
  else mustBeRelativePath(errors, `${path}.localhostProfile`, localhostProfile)
}

const pinnedReference = /^[^/@]+(?:\/[a-z0-9._-]+)+@(?:sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$/
const baseProfileTypes = new Set(['Localhost', 'RuntimeDefault'])

/** SecurityProfileOCI is off, so the type `OCI` is not supported. Upstream still validates the field, and allows it with no other type. */
function validateOciProfile(errors: FieldErrors, path: string, type: string, oci: SecurityProfileOCI | undefined): void {
  if (!oci) return errors.invalid(path, '', 'must be specified when `type` is "OCI"')
  if (type !== 'OCI') errors.invalid(path, '', 'may only be specified when `type` is "OCI"')
  if (!oci.ref) errors.required(`${path}.ref`)
  else if (!pinnedReference.test(oci.ref))
    errors.invalid(
      `${path}.ref`,
      oci.ref,
      'must be a digest-pinned reference in canonical form (<registry>/<repository>@<algorithm>:<digest>)',
    )
  if (!oci.baseProfile) return
  errors.word(`${path}.baseProfile.type`, oci.baseProfile.type, baseProfileTypes)
  const isLocalhost = oci.baseProfile.type === 'Localhost'
  if (isLocalhost !== (oci.baseProfile.localhostProfile !== undefined)) {
    const rule = isLocalhost ? 'must be' : 'may only be'
    errors.invalid(`${path}.baseProfile.localhostProfile`, '', `${rule} specified when \`type\` is "Localhost"`)
  }
}

const profileLengthMax = 4095

function validateAppArmor(errors: FieldErrors, path: string, profile: AppArmorProfile | undefined): void {
  if (!profile) return
  validateType(errors, `${path}.type`, profile.type, 'appArmorProfile')
  const at = `${path}.localhostProfile`
  const { localhostProfile } = profile
  if (profile.type === 'Localhost') {
    if (!localhostProfile?.trim()) {
      if (localhostProfile) errors.invalid(at, localhostProfile, 'must not be padded with whitespace')
      else errors.required(at, 'must be set when AppArmor type is Localhost')
      return
    }
    if (localhostProfile.trim() !== localhostProfile) errors.invalid(at, localhostProfile, 'must not be padded with whitespace')
    if (utf8Length(localhostProfile) > profileLengthMax) errors.tooLong(at, profileLengthMax)
  } else if (localhostProfile !== undefined && profileTypes.has(profile.type ?? ''))
    errors.invalid(at, localhostProfile, 'can only be set when AppArmor type is Localhost')
}

const gmsaSpecBytesMax = 64 * 1024
const userBytesMax = 104
const domainLengthMax = 256
const controlCharacter = /\p{Cc}/u
const netBiosDomain = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/
const dnsDomain = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$/
const foreignToUsers = /["/\\:;|=,+*?<>@[\]]/
const dotsAndSpaces = /^[. ]+$/

function validateWindows(errors: FieldErrors, path: string, options: WindowsSecurityContextOptions | undefined): void {
  if (!options) return
  const { gmsaCredentialSpecName, gmsaCredentialSpec, runAsUserName } = options
  if (gmsaCredentialSpecName !== undefined) mustBeSubdomain(errors, `${path}.gmsaCredentialSpecName`, gmsaCredentialSpecName)
  if (gmsaCredentialSpec !== undefined) {
    const at = `${path}.gmsaCredentialSpec`
    if (gmsaCredentialSpec === '') errors.invalid(at, gmsaCredentialSpec, 'gmsaCredentialSpec cannot be an empty string')
    else if (utf8Length(gmsaCredentialSpec) > gmsaSpecBytesMax)
      errors.invalid(at, gmsaCredentialSpec, 'gmsaCredentialSpec size must be under 64 KiB')
  }
  if (runAsUserName !== undefined) validateUserName(errors, `${path}.runAsUserName`, runAsUserName)
}

/** Validates a Windows account name of the form "user" or "domain\user". */
function validateUserName(errors: FieldErrors, path: string, name: string): void {
  if (name === '') return errors.invalid(path, name, 'runAsUserName cannot be an empty string')
  if (controlCharacter.test(name)) return errors.invalid(path, name, 'runAsUserName cannot contain control characters')
  const parts = name.split('\\')
  if (parts.length > 2) return errors.invalid(path, name, 'runAsUserName cannot contain more than one backslash')
  const domain = parts.length === 2 ? (parts[0] ?? '') : undefined
  const user = parts.at(-1) ?? ''
  if (domain !== undefined) {
    if (domain.length >= domainLengthMax) errors.invalid(path, name, "runAsUserName's Domain length must be under 256 characters")
    if (!netBiosDomain.test(domain) && !dnsDomain.test(domain))
      errors.invalid(path, name, "runAsUserName's Domain doesn't match the NetBios nor the DNS format")
  }
  if (user === '') errors.invalid(path, name, "runAsUserName's User cannot be empty")
  else if (utf8Length(user) > userBytesMax)
    errors.invalid(path, name, `runAsUserName's User length must not be longer than ${userBytesMax} characters`)
  if (dotsAndSpaces.test(user)) errors.invalid(path, name, "runAsUserName's User cannot contain only periods or spaces")
  if (foreignToUsers.test(user))
    errors.invalid(path, name, 'runAsUserName\'s User cannot contain the following characters: "/\\:;|=,+*?<>@[]')
}
