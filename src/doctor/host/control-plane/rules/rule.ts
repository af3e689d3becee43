/** The contract for the rules that inspect one control plane component. configuration.ts runs them and reports the first problem. */
import type { KubeObject, TypedResource } from '../../../../api/object.js'
import type { Mention } from '../../../findings/check.js'
import type { Evidence } from '../../../logs/evidence.js'
import type { Subject } from '../../../objects/subject.js'
import { unlessFailed } from '../../../reads/out-of-reach.js'
import type { Hosts } from '../../host.js'
import { type Edit, setFlag } from '../edits.js'
import type { Instance } from '../instances.js'
import type { Manifest } from '../manifests.js'

/** A component with the facts that rules compare it to. */
export interface Site extends Instance {
  readonly hosts: Hosts
  /** The components of all hosts, including this one. */
  readonly all: readonly Instance[]
  /** The same component on the other hosts. */
  readonly peers: readonly Instance[]
  /** The manifest that kubeadm generates. */
  readonly defaults: Manifest
  /** True if the component is not ready although the components that it needs are. Rules that could be wrong apply only then. */
  readonly isFailing: boolean
  /** The end of the log, if the component is failing. */
  readonly log: readonly string[]
}

export interface Problem {
  /** Completes the sentence "FILE on NODE ...". */
  readonly what: string
  /** The component's error, which follows after a colon. */
  readonly reason?: string
  readonly mentions?: readonly Mention[]
  readonly remedy: string
  /** The changes to the component's file that fix the problem. */
  readonly edits?: readonly Edit[]
  /** The scripts to run on the host, after the edits. */
  readonly scripts?: readonly string[]
  readonly evidence?: readonly Evidence[]
  /** The objects that the problem affects, in addition to the component. */
  readonly about?: readonly Subject[]
  /** True if the flag can be right and its file wrong. A finding about the host's certificates then explains the problem. */
  readonly mayBeInFile?: boolean
  readonly isLikely?: boolean
  readonly isRisk?: boolean
}

export type Rule = (site: Site) => Problem | undefined | Promise<Problem | undefined>

/** Returns a problem with a flag's value. `why` continues the sentence. Without `expected`, the fix removes a flag that kubeadm does not set. */
export function wrongFlag({ flags, text, defaults }: Site, name: string, why: string, expected: string | undefined): Problem {
  const value = flags.get(name)
  return {
    what: `${value === undefined ? `does not set --${name}` : `sets --${name}=${value}`}, ${why}`,
    mentions: [{ role: 'value', text: value }],
    remedy: expected === undefined ? `Correct or remove --${name}.` : `Set --${name}=${expected}.`,
    edits: expected === undefined && defaults.flags.has(name) ? [] : [setFlag(text, name, expected)],
  }
}

/** Returns another component of the same host. */
export const neighbor = ({ all, host }: Site, component: string): Instance | undefined =>
  all.find((each) => each.host === host && each.component === component)

/** Lists objects that only add evidence. Returns none if the API is unavailable or denies the request. */
export async function listIfAllowed<T extends KubeObject>({ api }: Hosts, resource: TypedResource<T>): Promise<readonly T[]> {
  return (api && (await unlessFailed(api.list(resource)))) ?? []
}
