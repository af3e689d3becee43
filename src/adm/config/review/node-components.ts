/** Checks the settings of the components that run on every node: the kubelet and kube-proxy. */
import { shaped } from '../../../api/codec/config-shape.js'
import { ignoredProxyFields } from '../../../components/kube-proxy/ignored-fields.js'
import { configurationErrors } from '../../../components/kubelet/config-sources.js'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { checkCommandLine, rejections, rejectionText } from '../../../component-base/components/check-args.js'
import { unusedInKubernetes } from '../../../component-base/ignored/ignored-settings.js'
import { configOf } from '../../../proxy/config.js'
import { kubeProxyConfigShape } from '../../../proxy/config-shape.js'
import { pathsIn } from '../../manifests/container-pod.js'
import type { PatchSet } from '../../patches/patches.js'
import { fieldErrorText } from '../documents.js'
import type { Arg } from '../types.js'
import type { Findings } from './findings.js'

export interface KubeletSettings {
  /** The KubeletConfiguration before patches. If absent, only the flags are checked. */
  readonly configuration?: Document | undefined
  readonly patches?: PatchSet | undefined
  readonly argv: readonly string[]
  /** The place of the flags, for messages. */
  readonly where: string
}

export function argvOf(args: readonly Arg[] = []): string[] {
  return args.map(({ name, value }) => `--${name}=${value}`)
}

/** Throws QuorateError BadPatch for a patch that cannot be applied. */
export async function reviewKubelet({ configuration, patches, argv, where }: KubeletSettings, findings: Findings): Promise<void> {
  if (!configuration && argv.length === 0) return
  const { flags, definitions, ...checked } = await checkCommandLine('kubelet', argv)
  findings.add(where, checked)
  for (const flag of [
    ...pathsIn(argv).flatMap((each) => (each.isWritten ? [] : each.flag)),
    ...(flags.has('config-dir') ? ['config-dir'] : []),
  ])
    findings.unchecked.add(`${where}: the contents of ${flags.string(flag)}, which --${flag} names, were not checked.`)
  if (!configuration) return
  const { apiVersion: _, kind: __, ...document } = patches?.apply('kubeletconfiguration', configuration) ?? configuration
  const place = patches?.targets.has('kubeletconfiguration') ? 'KubeletConfiguration and its patches' : 'KubeletConfiguration'
  findings.add(place, { ignored: ignoredKubeletFields(document) })
  for (const field of ['tlsCertFile', 'tlsPrivateKeyFile'])
    if (document[field]) findings.unchecked.add(`${place}: the file that ${field} names was not checked.`)
  try {
    findings.add(place, { errors: configurationErrors(document, flags, definitions) })
  } catch (error) {
    findings.add(where, { errors: [rejectionText(error)] })
  }
}

export function reviewKubeProxy(document: Document, findings: Findings): void {
  const where = 'KubeProxyConfiguration'
  const { value, errors, unknown } = shaped(kubeProxyConfigShape, document)
  if (errors.length > 0) return findings.add(where, { errors: errors.map(fieldErrorText) })
  // kube-proxy stops at the first error, so each field is checked on its own, except for those that depend on each other.
  const { detectLocalMode, detectLocal, clusterCIDR, mode, iptables, ...others } = value as Document
  const parts = [
    { mode, iptables },
    ...Object.entries(others).map(([key, field]) => ({ [key]: field })),
    { detectLocalMode, detectLocal, clusterCIDR },
  ]
  findings.add(where, {
    errors: parts.flatMap((part) => rejections(() => configOf(part, ''))).map((error) => error.replace(/^KubeProxyConfiguration\./, '')),
    ignored: [
      ...unknown.map(({ path }) => ({ setting: path, reason: 'kube-proxy has no such field', impact: unusedInKubernetes })),
      ...ignoredProxyFields(document),
    ],
  })
}
