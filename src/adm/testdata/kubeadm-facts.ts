/** Reads the facts that `make update-kubernetes` collects from kubeadm. The example cluster is in test/support/kubernetes/update/kubeadm-facts.ts. */
import { readFileSync } from 'node:fs'
import type { UnknownObject } from '../../api/object.js'
import type { StaticPod } from '../../manifests/static-pod.js'

/** Certificates, kubeconfigs and static pods are listed by their paths on the node. */
export interface KubeadmFacts {
  /** The objects of CoreDNS and kube-proxy, by "Kind/name". */
  readonly addons: Record<string, UnknownObject>
  readonly certificates: Record<string, { subject: string; issuer: string; names: string[]; usages: string[]; days: number }>
  readonly commands: Record<string, { flags: string[]; phases: string[] }>
  /** The output of `kubeadm config print`, by kind. */
  readonly 'config-defaults': Record<string, Record<string, unknown>>
  readonly kubeconfigs: Record<string, { cluster: string; server: string; context: string; user: string; client: string }>
  readonly 'static-pods': Record<string, StaticPod>
}

export function kubeadmFacts<Name extends keyof KubeadmFacts>(name: Name): KubeadmFacts[Name] {
  return JSON.parse(readFileSync(new URL(`./kubeadm/${name}.json`, import.meta.url), 'utf8')) as KubeadmFacts[Name]
}
