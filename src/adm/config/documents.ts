/**
 * Reads a configuration file with YAML documents for kubeadm, the kubelet and kube-proxy, in any order. An invalid file is rejected with
 * all its errors. As in kubeadm, unrelated documents and the unknown fields of Kubernetes' documents are dropped with a warning. A v1beta3
 * document is converted to v1beta4, with a deprecation warning.
 */
import { isStringInShape, type Shape, shaped } from '../../api/codec/config-shape.js'
import { type FieldPath, parseYamlDocuments, type TypedWord } from '../../api/codec/yaml/yaml-file.js'
import type { FieldError } from '../../api/status.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { kubeProxyConfigShape } from '../../proxy/config-shape.js'
import { endpointApiVersion, endpointKind, endpointShape } from '../endpoint/configuration.js'
import { kubeletFields } from '../../kubelet/configuration/kubelet-fields.js'
import { isStringField, knownPart, readFields } from '../../kubelet/configuration/read.js'
import { isRecord } from '../../base/record.js'
import { inputBudget } from '../../base/node/heap.js'
import { type Warning, warning } from '../../base/warning.js'
import { fromV1beta3, oldStartTimeout } from './migrate.js'
import { networkApiVersion, networkKind, networkShape } from './network.js'
import { type DocumentKind, schemas } from './schemas.js'
import { kubeadmApiVersion } from './types.js'

export interface Documents {
  readonly kubeadm: Readonly<Partial<Record<DocumentKind, Record<string, unknown>>>>
  /** KubeletConfiguration and KubeProxyConfiguration, as they are written. */
  readonly kubelet?: Record<string, unknown>
  readonly kubeProxy?: Record<string, unknown>
  readonly endpoint?: Record<string, unknown>
  readonly network?: Record<string, unknown>
  readonly warnings: readonly Warning[]
}

const kubeletApiVersion = 'kubelet.config.k8s.io/v1beta1'
const proxyApiVersion = 'kubeproxy.config.k8s.io/v1alpha1'
const oldApiVersion = 'kubeadm.k8s.io/v1beta3'
const unsupportedApiVersions = new Set(
  ['v1alpha1', 'v1alpha2', 'v1alpha3', 'v1beta1', 'v1beta2'].map((version) => `kubeadm.k8s.io/${version}`),
)
const textLengthMax = 4 * 2 ** 20

export interface ReadOptions {
  /** Treats unknown fields, unknown documents and duplicate keys as errors instead of warnings. Validation and migration set it. */
  readonly strict?: boolean
}

/** Throws QuorateError BadConfig. `source` names the file in messages. */
export function readDocuments(text: string, source: string, { strict = false }: ReadOptions = {}): Documents {
  if (text.length > textLengthMax) throw badConfig(source, ['the file is larger than 4 MiB'])
  const kubeadm: Partial<Record<DocumentKind, Record<string, unknown>>> = {}
  const others: Partial<Record<'kubelet' | 'kubeProxy' | 'endpoint' | 'network', Record<string, unknown>>> = {}
  const warnings: string[] = []
  const deprecations: string[] = []
  const errors: string[] = []
  const strictErrors = strict ? errors : warnings
  const kinds = new Set<unknown>()
  let startTimeout: string | undefined
  const fitted = (shape: Shape, kind: string, document: Record<string, unknown>) => {
    const read = shaped(shape, document)
    errors.push(...read.errors.map((error) => `${kind}: ${fieldErrorText(error)}`))
    // kubeadm's tolerance does not extend to Quorate's own documents.
    const unknownFields = isKind(kind) ? strictErrors : errors
    unknownFields.push(...read.unknown.map((error) => `${kind}: ${fieldErrorText(error)}`))
    return read.value as Record<string, unknown>
  }
  for (const value of parsed(text, source, strictErrors)) {
    const { apiVersion, kind, ...fields } = value
    if (!apiVersion || !kind) errors.push('every document must have kind and apiVersion')
    else if (kinds.has(kind)) errors.push(`found more than one document of kind ${String(kind)}`)
    else if (apiVersion === kubeletApiVersion && kind === 'KubeletConfiguration') {
      const { document, unknown } = knownPart(kubeletFields, fields)
      strictErrors.push(...unknown.map((path) => `${kind}: unknown field "${path}"`))
      errors.push(...readFields(kubeletFields, document).errors.map((error) => `${kind}: ${error}`))
      others.kubelet = { apiVersion, kind, ...document }
    } else if (apiVersion === proxyApiVersion && kind === 'KubeProxyConfiguration') others.kubeProxy = value
    else if (apiVersion === endpointApiVersion && kind === endpointKind) others.endpoint = fitted(endpointShape, endpointKind, value)
    else if (apiVersion === networkApiVersion && kind === networkKind) others.network = fitted(networkShape, networkKind, value)
    else if (apiVersion === kubeadmApiVersion && isKind(kind)) kubeadm[kind] = fitted(schemas[kind], kind, value)
    else if (apiVersion === oldApiVersion && isKind(kind)) {
      deprecations.push(`${kind} uses the deprecated apiVersion ${oldApiVersion}. Run "quorate config migrate" to convert the file.`)
      kubeadm[kind] = fitted(schemas[kind], kind, fromV1beta3(kind, value))
      startTimeout ??= oldStartTimeout(value)
    } else if (unsupportedApiVersions.has(String(apiVersion)))
      errors.push(
        `${String(kind)} uses the unsupported apiVersion ${String(apiVersion)}. Convert the file with "kubeadm config migrate" from kubeadm v1.22.`,
      )
    else {
      const meant = meantType(String(apiVersion), String(kind))
      const problem = `unknown document type ${String(apiVersion)}, Kind=${String(kind)}`
      if (meant) errors.push(`${problem}. Use ${meant}.`)
      else strictErrors.push(`${problem} (the kinds of ${kubeadmApiVersion} are ${Object.keys(schemas).join(', ')})`)
    }
    kinds.add(kind)
  }
  if (errors.length > 0) throw badConfig(source, errors)
  if (startTimeout !== undefined) {
    const init = kubeadm.InitConfiguration ?? { apiVersion: kubeadmApiVersion, kind: 'InitConfiguration' }
    const timeouts = isRecord(init.timeouts) ? init.timeouts : {}
    kubeadm.InitConfiguration = { ...init, timeouts: { ...timeouts, controlPlaneComponentHealthCheck: startTimeout } }
  }
  const converted = deprecations.map((line) => warning(line, { changesNoResult: 'the conversion keeps every setting' }))
  return { kubeadm, ...others, warnings: [...converted, ...warnings.map((line) => warning(line, { sameAs: 'kubeadm' }))] }
}

/** Returns the type that an unknown document's group and kind suggest, or undefined if the document is for another program. */
function meantType(apiVersion: string, kind: string): string | undefined {
  const hasGroupOf = (known: string): boolean => apiVersion.split('/')[0] === known.split('/')[0]
  if (hasGroupOf(kubeadmApiVersion) && isKind(kind)) return `${kubeadmApiVersion}, Kind=${kind}`
  if (hasGroupOf(kubeletApiVersion)) return `${kubeletApiVersion}, Kind=KubeletConfiguration`
  if (hasGroupOf(proxyApiVersion)) return `${proxyApiVersion}, Kind=KubeProxyConfiguration`
  // The file of `provider ssh` also works as the configuration of `init`.
  if (kind === 'Hosts') return undefined
  if (hasGroupOf(endpointApiVersion) || kind === endpointKind || kind === networkKind)
    return `${endpointApiVersion}, Kind=${endpointKind} or Kind=${networkKind}`
  return undefined
}

/** Appends a message to `strictErrors` for each duplicate key. The last value of such a key wins. */
function parsed(text: string, source: string, strictErrors: string[]): Record<string, unknown>[] {
  let values: unknown[]
  try {
    values = parseYamlDocuments(text, source, {
      ...inputBudget(source),
      onDuplicateKey: (message) => strictErrors.push(`${message}. Map keys must be unique.`),
      isString: isStringInDocument,
    })
  } catch (error) {
    throw badConfig(source, [messageOf(error)])
  }
  if (!values.every(isRecord)) throw badConfig(source, ['every document must be a YAML mapping'])
  return values
}

/** Returns whether a YAML scalar is the value of a string field in its configuration document. */
export function isStringInDocument({ document, path }: TypedWord): boolean {
  if (!isRecord(document)) return false
  // Version v1beta3 has maps of flags where v1beta4 has lists.
  const isOldFlag = document.apiVersion === oldApiVersion && /^(kubeletE|e)xtraArgs$/.test(String(path.at(-2)))
  return isOldFlag || isStringInKind(document.kind, path)
}

/** Returns whether a kind of configuration document has a string field at `path`. */
export function isStringInKind(kind: unknown, path: FieldPath): boolean {
  if (kind === 'KubeletConfiguration') return isStringField(kubeletFields, path)
  if (kind === 'KubeProxyConfiguration') return isStringInShape(kubeProxyConfigShape, path)
  if (kind === endpointKind) return isStringInShape(endpointShape, path)
  if (kind === networkKind) return isStringInShape(networkShape, path)
  return isKind(kind) && isStringInShape(schemas[kind], path)
}

function isKind(kind: unknown): kind is DocumentKind {
  return typeof kind === 'string' && Object.hasOwn(schemas, kind)
}

export function fieldErrorText({ path, reason, value, detail }: FieldError): string {
  const words =
    reason === 'FieldValueRequired' ? 'Required value' : reason === 'FieldValueNotSupported' ? 'Unsupported value' : 'Invalid value'
  const shown = value === undefined || reason === 'FieldValueRequired' ? '' : `: ${JSON.stringify(value)}`
  return `${path}: ${words}${shown}${detail ? `: ${detail}` : ''}`
}

export function badConfig(source: string, errors: readonly string[]): QuorateError {
  return new QuorateError('BadConfig', `the configuration in ${source} is not valid:\n  ${errors.join('\n  ')}`, {
    remedy:
      'To check a file, run "quorate config validate --config FILE". For an example, run "quorate config print init-defaults" or "quorate config print join-defaults".',
  })
}
