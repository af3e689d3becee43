/** Parses an EncryptionConfiguration, which selects the encryption providers for each resource. */
import type { FieldErrors } from '../../api/validation/field-errors.js'
import { type ConfigKind, readConfigFile } from '../config-file/config-file.js'
import { durationMs, list, object, optional, type Reader, text, type ValueOf, wholeNumber } from '../config-file/shape.js'

const keys = object({ keys: list(object({ name: text, secret: text })) })
const nothing: Reader<true> = { shape: 'any', decode: () => true }

const shape = object({
  resources: list(
    object({
      resources: list(text),
      providers: list(
        object({
          aesgcm: optional(keys),
          aescbc: optional(keys),
          secretbox: optional(keys),
          identity: optional(nothing),
          kms: optional(
            object({ apiVersion: text, name: text, endpoint: text, timeout: durationMs(3_000), cachesize: optional(wholeNumber(0)) }),
          ),
        }),
      ),
    }),
  ),
})

export type EncryptionConfiguration = ValueOf<typeof shape>
export type ProviderConfiguration = EncryptionConfiguration['resources'][number]['providers'][number]

const kind: ConfigKind<EncryptionConfiguration> = {
  apiVersions: ['apiserver.config.k8s.io/v1'],
  kind: 'EncryptionConfiguration',
  read: shape,
  validate,
}

/** Throws a QuorateError if the file is invalid. The error never includes a secret. */
export function readEncryptionConfiguration(textOfFile: string, source: string): EncryptionConfiguration {
  return readConfigFile(textOfFile, source, kind)
}

/** Matches a resource such as "deployments.apps" against an exact name, "*.apps", "*." (the core group) or "*.*". */
export function coversResource(pattern: string, resource: string): boolean {
  if (pattern === resource || pattern === '*.*') return true
  return pattern.startsWith('*.') && groupOf(resource) === pattern.slice(2)
}

function groupOf(resource: string): string {
  const dot = resource.indexOf('.')
  return dot < 0 ? '' : resource.slice(dot + 1)
}

const aesKeyBytes = [16, 24, 32]

function validate({ resources }: EncryptionConfiguration, errors: FieldErrors): void {
  if (resources.length === 0) errors.required('resources', 'at least one resources is required')
  const kmsNames = new Set<string>()
  const before: string[] = []
  for (const [index, entry] of resources.entries()) {
    const at = `resources[${index}]`
    if (entry.resources.length === 0) errors.required(`${at}.resources`, 'at least one resource is required')
    if (entry.providers.length === 0) errors.required(`${at}.providers`, 'at least one provider is required')
    for (const [place, name] of entry.resources.entries())
      validateResource(errors, `${at}.resources[${place}]`, name, entry.resources, before)
    before.push(...entry.resources)
    for (const [place, provider] of entry.providers.entries()) validateProvider(errors, `${at}.providers[${place}]`, provider, kmsNames)
  }
}

function validateResource(errors: FieldErrors, path: string, name: string, beside: readonly string[], before: readonly string[]): void {
  if (name === '*')
    return errors.invalid(path, name, "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources")
  if (name === '' || name !== name.toLowerCase()) return errors.invalid(path, name, 'must be a lowercase resource name, such as "secrets"')
  const masks = (pattern: string) =>
    pattern !== name && pattern.startsWith('*.') && coversResource(pattern, name.startsWith('*.') ? `x${name.slice(1)}` : name)
  if (beside.some(masks))
    errors.invalid(
      path,
      name,
      "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as they will be masked",
    )
  const earlier = before.find(masks)
  if (earlier) errors.invalid(path, name, `resource is masked by earlier rule ${JSON.stringify(earlier)}`)
}

function validateProvider(errors: FieldErrors, path: string, provider: ProviderConfiguration, kmsNames: Set<string>): void {
  const given = Object.entries(provider).filter(([, value]) => value !== undefined)
  if (given.length !== 1) {
    const detail =
      given.length === 0
        ? 'provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity'
        : 'more than one provider specified in a single element, should split into different list elements'
    return errors.add({ path, reason: 'FieldValueInvalid', detail })
  }
  const { aesgcm, aescbc, secretbox, kms } = provider
  if (aesgcm) validateKey(errors, `${path}.aesgcm.keys`, aesgcm.keys, aesKeyBytes)
  if (aescbc) validateKey(errors, `${path}.aescbc.keys`, aescbc.keys, aesKeyBytes)
  if (secretbox) validateKey(errors, `${path}.secretbox.keys`, secretbox.keys, [32])
  if (kms) validateKms(errors, `${path}.kms`, kms, kmsNames)
}

function validateKey(errors: FieldErrors, path: string, given: ValueOf<typeof keys>['keys'], sizes: readonly number[]): void {
  if (given.length === 0) errors.required(path, 'at least one keys is required')
  for (const [index, { name, secret }] of given.entries()) {
    const at = `${path}[${index}]`
    if (!/^[\x21-\x7e]+$/.test(name) || name.includes(':'))
      errors.invalid(`${at}.name`, name, 'must consist of printable ASCII characters other than spaces and ":"')
    const bytes = keyBytes(secret)
    if (!bytes)
      errors.add({ path: `${at}.secret`, reason: 'FieldValueInvalid', value: 'REDACTED', detail: 'secrets must be base64 encoded' })
    else if (!sizes.includes(bytes.length)) {
      const detail = `secret is not of the expected length, got ${bytes.length}, expected one of [${sizes.join(' ')}]`
      errors.add({ path: `${at}.secret`, reason: 'FieldValueInvalid', value: 'REDACTED', detail })
    }
  }
}

/** Decodes a key. Returns undefined if it is empty or not base64. */
export function keyBytes(secret: string): Uint8Array | undefined {
  const plain = secret.trim()
  if (plain === '' || plain.length % 4 !== 0 || !/^[A-Za-z0-9+/]+={0,2}$/.test(plain)) return undefined
  return Uint8Array.from(atob(plain), (character) => character.charCodeAt(0))
}

function validateKms(errors: FieldErrors, path: string, kms: NonNullable<ProviderConfiguration['kms']>, names: Set<string>): void {
  const { apiVersion, name, endpoint, timeout, cachesize } = kms
  if (apiVersion !== 'v2') {
    const detail =
      apiVersion === 'v1' || apiVersion === ''
        ? 'KMS v1 is deprecated and Quorate does not support it; use a KMS v2 plugin'
        : 'only v2 is supported'
    errors.invalid(`${path}.apiVersion`, apiVersion || 'v1', detail)
  }
  if (name === '') errors.required(`${path}.name`, 'name is a mandatory field for a provider')
  if (name.includes(':')) errors.invalid(`${path}.name`, name, `invalid KMS provider name ${name}, must not contain ':'`)
  if (names.has(name)) errors.invalid(`${path}.name`, name, `duplicate KMS provider name ${name}, names must be unique`)
  names.add(name)
  if (!endpoint.startsWith('unix://'))
    errors.invalid(`${path}.endpoint`, endpoint, 'must be a Unix socket, such as unix:///path/to/the/plugin.sock')
  if (timeout <= 0) errors.invalid(`${path}.timeout`, timeout, 'timeout should be a positive value')
  if (cachesize !== undefined) errors.invalid(`${path}.cachesize`, cachesize, 'cachesize is not supported in v2')
}
