/**
 * Releases before 0.2.0 read kubeadm patches by other rules, and their clusters still have the resulting settings. They did not merge
 * patches: flags and lists were concatenated, a kubelet field replaced the earlier one whole, and null had no effect. They also lacked
 * the settings below. Releases up to 0.3.0 lacked the kubelet's --allowed-unsafe-sysctls. Releases up to 0.4.0 applied patches
 * of every API version, and ignored JSON patches, the cluster domain and search domains.
 */
import { parseBool } from '../../../base/parse-bool.js'
import type { Arg } from '../layout/settings.js'
import { sysctlsFlag } from '../layout/simulated-kubelet.js'

export type PatchRules = 'current' | '0.4.0' | '0.3.0' | 'legacy'

export function hasSysctlsFlag(rules: PatchRules): boolean {
  return rules === 'current' || rules === '0.4.0'
}

export const createdWithout = 'the cluster was created without this setting'

export const laterKubeletFields: ReadonlySet<string> = new Set(['defaultPodSysctls'])

/** Returns whether the releases with these rules dropped the flag. They kept a flag that they lacked only if it had its default value. */
export function isLaterFlag(component: string, { name, value }: Arg, rules: PatchRules): boolean {
  if (name === sysctlsFlag) return !hasSysctlsFlag(rules) && value !== ''
  if (rules !== 'legacy') return false
  if (name === 'tls-min-version' || name === 'tls-cipher-suites') return component !== 'kube-apiserver' && value !== ''
  if (name === 'enable-server' || name === 'enable-debugging-handlers') return parseBool(value) === false
  return name === 'protect-kernel-defaults' && parseBool(value) === true
}
