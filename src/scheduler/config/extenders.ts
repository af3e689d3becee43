/** The `extenders` of a KubeSchedulerConfiguration, with upstream's validation and defaults. */
import { isQualifiedName } from '../../api/validation/names.js'
import { isExtendedResource } from '../../api/validation/resources.js'
import { parseDurationMs } from '../../base/duration.js'

export interface ExtenderConfig {
  readonly urlPrefix?: string
  readonly filterVerb?: string
  readonly prioritizeVerb?: string
  readonly preemptVerb?: string
  readonly bindVerb?: string
  readonly weight?: number
  readonly enableHTTPS?: boolean
  readonly tlsConfig?: ExtenderTlsConfig
  readonly httpTimeout?: string
  readonly nodeCacheCapable?: boolean
  readonly managedResources?: readonly { readonly name?: string; readonly ignoredByScheduler?: boolean }[]
  readonly ignorable?: boolean
}

/** The `Data` fields hold PEM in base64, and take precedence over the files. */
export interface ExtenderTlsConfig {
  readonly insecure?: boolean
  readonly serverName?: string
  readonly certFile?: string
  readonly keyFile?: string
  readonly caFile?: string
  readonly certData?: string
  readonly keyData?: string
  readonly caData?: string
}

const defaultTimeoutMs = 5_000

export function timeoutMsOf({ httpTimeout }: ExtenderConfig): number {
  return parseDurationMs(httpTimeout ?? '0s') || defaultTimeoutMs
}

/** An extender without a verb is never called. It can still make the scheduler ignore resources. */
export function hasVerb({ filterVerb, prioritizeVerb, preemptVerb, bindVerb }: ExtenderConfig): boolean {
  return Boolean(filterVerb || prioritizeVerb || preemptVerb || bindVerb)
}

export function usesTls({ urlPrefix }: ExtenderConfig): boolean {
  return /^https:/i.test(urlPrefix ?? '')
}

/** Returns the resources that NodeResourcesFit leaves to the extenders. */
export function ignoredByScheduler(extenders: readonly ExtenderConfig[]): readonly string[] {
  return extenders.flatMap(({ managedResources }) => managedResources ?? []).flatMap((each) => (each.ignoredByScheduler && each.name) || [])
}

/** Returns a message for each invalid field. Upstream finds a wrong URL only when it calls the extender. */
export function extenderErrors(extenders: readonly ExtenderConfig[]): readonly string[] {
  const errors: string[] = []
  const managed = new Set<string>()
  for (const [index, extender] of extenders.entries()) {
    const invalid = (field: string, value: unknown, detail: string): void => {
      errors.push(`extenders[${index}].${field}: Invalid value: ${JSON.stringify(value)}: ${detail}`)
    }
    const [url, weight] = [extender.urlPrefix ?? '', extender.weight ?? 0]
    if (hasVerb(extender) && !(/^https?:\/\//i.test(url) && URL.canParse(url))) invalid('urlPrefix', url, 'must be an http or https URL')
    if (extender.prioritizeVerb && weight <= 0) invalid('weight', weight, 'must have a positive weight applied to it')
    if (timeoutMsOf(extender) < 0) invalid('httpTimeout', extender.httpTimeout, 'must not be negative')
    for (const [at, resource] of (extender.managedResources ?? []).entries()) {
      const [field, name] = [`managedResources[${at}].name`, resource?.name ?? '']
      if (!isQualifiedName(name) || !isExtendedResource(name)) invalid(field, name, 'is an invalid extended resource name')
      if (managed.has(name)) invalid(field, name, 'duplicate extender managed resource name')
      managed.add(name)
    }
  }
  const binders = extenders.filter(({ bindVerb }) => bindVerb).length
  if (binders > 1)
    errors.push(`extenders: Invalid value: "found ${binders} extenders implementing bind": only one extender can implement bind`)
  return errors
}
